/** The faults in force on a testnet, each kind with a button that ends it. */
import { useEffect, useState } from 'react';
import { Link } from 'wouter';
import type { ActiveFault, FinalityStall } from '../../../daemon/rpc/schema/lab.ts';
import { toSentence } from '../format.ts';
import { messages } from '../messages.ts';
import { type Act, runAction, useIsStoppingSelf } from '../rpc/actions.ts';
import { call } from '../rpc/client.ts';
import { type Testnet, useTestnet } from '../rpc/testnet.ts';
import { ActionButton } from './action.tsx';
import { useHealth } from './warnings.tsx';

const text = messages.app.faults;

/** The miners that remain have all voted again within about this many blocks. */
const VOTING_BLOCKS = 24;

/** In the order of their buttons. */
const VERBS = ['skew', 'resume', 'start', 'heal'] as const;

interface Remedy {
  readonly verb: (typeof VERBS)[number];
  readonly label: string;
  readonly act: Act;
}

const outlastsHeal = ({ findings }: Testnet): boolean => findings.some((finding) => finding.outlastsHeal);

function listRemedies(testnet: Testnet): Remedy[] {
  const { activeFaults, verbs } = testnet;
  const listNodes = (...kinds: ActiveFault['kind'][]): string[] =>
    activeFaults.flatMap(({ kind, nodes }) => (kinds.includes(kind) ? nodes : []));

  const down = listNodes('down');
  // Where the nodes disagree, their bans would return, and a wait for one chain would fail.
  const canUnite = !outlastsHeal(testnet);
  const cut = [
    ...listNodes('partition', 'topology', 'black-hole'),
    ...(canUnite ? listNodes('automatic-ban') : []),
  ];
  const affected = {
    // Only a running node's clock can be reset.
    skew: listNodes('skew').filter((name) => !down.includes(name)),
    resume: listNodes('paused'),
    start: down,
    heal: [...cut, ...listNodes('slow', 'throttle')],
  };

  return VERBS.filter((verb) => verbs.includes(verb) && affected[verb].length > 0).map((verb) => ({
    verb,
    label: text.remedies[verb](affected[verb]),
    act: verb === 'heal' ? { verb, wait: canUnite && cut.length > 0 } : { verb, nodes: affected[verb] },
  }));
}

/**
 * The remedies that have had the focus. Their buttons stay after their faults have ended, so that the focus is not lost,
 * and go once a click or key press elsewhere is complete: any earlier, and its target would move away under the pointer.
 */
function useVisited(): [readonly Remedy[], (remedy: Remedy) => void] {
  const [visited, setVisited] = useState<readonly Remedy[]>([]);

  useEffect(() => {
    if (visited.length === 0) return;

    const listening = new AbortController();
    const forget = () => document.activeElement?.closest('.remedies') ?? setVisited([]);
    for (const type of ['click', 'keyup']) addEventListener(type, forget, { signal: listening.signal });
    return () => listening.abort();
  }, [visited]);

  return [visited, (remedy) => setVisited([remedy, ...visited.filter(({ verb }) => verb !== remedy.verb)])];
}

/** Whether the miners of the newest blocks, with those that remain, are a quorum. Their votes may make earlier blocks final. */
function hasRecentQuorum({ branches, nodes }: Testnet, { miners, quorum }: FinalityStall): boolean {
  const [trunk] = branches;
  const authors = new Set(trunk?.blocks.slice(0, VOTING_BLOCKS).map(({ author }) => author));
  const gone = nodes.filter(
    ({ name, member }) => member !== null && authors.has(member) && !trunk!.nodes.includes(name),
  );

  // A miner that is banned or idle may still follow the chain.
  return Math.max(authors.size, miners + gone.length) >= quorum;
}

/** Whether the node warns of a stall. By then, the votes from before the fault are used up. */
function useHasStalled(): boolean {
  const { data } = useHealth();
  return data?.warnings?.some(({ code }) => code === 'FINALITY_STALLED') ?? false;
}

function listSentences(testnet: Testnet, hasButtons: boolean, hasStalled: boolean): string[] {
  const { finalityStall: stall, findings } = testnet;
  const faults = [...testnet.faults, ...findings.map((finding) => finding.text)];
  if (stall === undefined) return faults;

  const buttonsSuffice = hasButtons && !stall.outlastsFaults;
  const notice = buttonsSuffice ? stall.message : `${stall.message}; ${stall.remedy}`;
  const mayFinalise = stall.isCertain && !hasStalled && hasRecentQuorum(testnet, stall);
  return mayFinalise ? [...faults, notice, text.stillFinal] : [...faults, notice];
}

/** With `keepsPlace`, it also shows without faults and has room for several, so that nothing below it moves. */
export function FaultBanner({ keepsPlace = false }: { keepsPlace?: boolean }) {
  const { data: testnet, isError } = useTestnet();
  const isStoppingSelf = useIsStoppingSelf();
  const hasStalled = useHasStalled();
  const [visited, visit] = useVisited();
  if (testnet === undefined) return null;

  const remedies = listRemedies(testnet);
  const shown = VERBS.flatMap((verb) => [...remedies, ...visited].find((each) => each.verb === verb) ?? []);
  const faults = isStoppingSelf
    ? [text.unknown(testnet.self)]
    : listSentences(testnet, remedies.length > 0, hasStalled);
  if (faults.length === 0 && !keepsPlace && visited.length === 0) return null;

  const calm = isError ? text.notKnown : text.none(testnet.nodes.length);
  const sentences = [...(faults.length === 0 ? [calm] : faults), ...testnet.builds];
  const classes = [faults.length > 0 && 'bad faults', keepsPlace && 'kept', outlastsHeal(testnet) && 'long'];

  return (
    <div className={['notice banner', ...classes].filter(Boolean).join(' ')}>
      <div className="remedies">
        {shown.map((remedy) => (
          <ActionButton
            key={remedy.verb}
            actionId={`end ${remedy.verb}`}
            isAvailable={remedies.includes(remedy)}
            onFocus={() => visit(remedy)}
            onClick={() =>
              void runAction(`end ${remedy.verb}`, remedy.label, () => call('lab_act', remedy.act))
            }
          >
            {remedy.label}
          </ActionButton>
        ))}
      </div>
      <section aria-label={text.title}>
        {sentences.map(toSentence).join(' ')}{' '}
        {!keepsPlace && <Link href="/network">{messages.network.see}</Link>}
      </section>
    </div>
  );
}
