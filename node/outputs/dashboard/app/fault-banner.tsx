/** The faults in force on a testnet, each kind with a button that ends it. */
import { useEffect, useState } from 'react';
import { Link } from 'wouter';
import type { ActiveFault } from '../../../daemon/rpc/schema/lab.ts';
import { toSentence } from '../format.ts';
import { messages } from '../messages.ts';
import { type Act, runAction, useIsStoppingSelf } from '../rpc/actions.ts';
import { call } from '../rpc/client.ts';
import { type Testnet, useTestnet } from '../rpc/testnet.ts';
import { ActionButton } from './action.tsx';
import { useHealth } from './warnings.tsx';

const text = messages.app.faults;

/** In the order of their buttons. */
const VERBS = ['skew', 'resume', 'start', 'heal'] as const;

interface Remedy {
  readonly verb: (typeof VERBS)[number];
  readonly label: string;
  readonly act: Act;
}

function listRemedies({ activeFaults, verbs }: Testnet): Remedy[] {
  const listNodes = (...kinds: ActiveFault['kind'][]): string[] =>
    activeFaults.flatMap(({ kind, nodes }) => (kinds.includes(kind) ? nodes : []));

  const down = listNodes('down');
  const cut = listNodes('partition', 'topology', 'black-hole', 'automatic-ban');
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
    act: verb === 'heal' ? { verb, wait: cut.length > 0 } : { verb, nodes: affected[verb] },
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

/** Whether the node warns of a stall. By then, the votes from before the fault are used up. */
function useHasStalled(): boolean {
  const { data } = useHealth();
  return data?.warnings?.some(({ code }) => code === 'FINALITY_STALLED') ?? false;
}

function listSentences(testnet: Testnet, hasButtons: boolean, hasStalled: boolean): string[] {
  const { faults, finalityStall: stall } = testnet;
  if (stall === undefined) return faults;

  const buttonsSuffice = hasButtons && !stall.outlastsFaults;
  const notice = buttonsSuffice ? stall.message : `${stall.message}; ${stall.remedy}`;
  return stall.isCertain && !hasStalled ? [...faults, notice, text.stillFinal] : [...faults, notice];
}

/** With `keepsPlace`, it also shows without faults and has room for several, so that nothing below it moves. */
export function FaultBanner({ keepsPlace = false }: { keepsPlace?: boolean }) {
  const testnet = useTestnet().data;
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

  return (
    <div className={`notice banner${faults.length > 0 ? ' bad faults' : ''}${keepsPlace ? ' kept' : ''}`}>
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
        {faults.length === 0 ? text.none(testnet.nodes.length) : faults.map(toSentence).join(' ')}{' '}
        {!keepsPlace && <Link href="/network">{messages.network.see}</Link>}
      </section>
    </div>
  );
}
