/** The faults in force on a testnet, each kind with a button that ends it. */
import { useState } from 'react';
import { Link } from 'wouter';
import type { ActiveFault } from '../../../daemon/rpc/schema/lab.ts';
import { toSentence } from '../format.ts';
import { messages } from '../messages.ts';
import { type Act, runAction } from '../rpc/actions.ts';
import { call } from '../rpc/client.ts';
import { type Testnet, useTestnet } from '../rpc/testnet.ts';
import { ActionButton } from './action.tsx';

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
  const cut = listNodes('partition', 'topology', 'black-hole');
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

/** With `keepsPlace`, it has a fixed height and also shows without faults, so that nothing below it moves. */
export function FaultBanner({ keepsPlace = false }: { keepsPlace?: boolean }) {
  const testnet = useTestnet().data;
  const [focused, setFocused] = useState<Remedy | null>(null);
  if (testnet === undefined) return null;

  const { faults: causes, finalityStall: stall } = testnet;
  const faults = stall === undefined ? causes : [...causes, `${stall.message}; ${stall.remedy}`];
  if (faults.length === 0 && !keepsPlace && focused === null) return null;

  // A button stays after its fault has ended for as long as it has the keyboard's focus.
  const remedies = listRemedies(testnet);
  const shown = VERBS.flatMap((verb) => [...remedies, focused].find((each) => each?.verb === verb) ?? []);

  return (
    <div className={`notice banner${faults.length > 0 ? ' bad faults' : ''}${keepsPlace ? ' kept' : ''}`}>
      <section aria-label={text.title} tabIndex={keepsPlace ? 0 : undefined}>
        {faults.length === 0 ? text.none(testnet.nodes.length) : faults.map(toSentence).join(' ')}{' '}
        {!keepsPlace && <Link href="/network">{messages.network.see}</Link>}
      </section>
      <div className="remedies">
        {shown.map((remedy) => (
          <ActionButton
            key={remedy.verb}
            actionId={`end ${remedy.verb}`}
            isAvailable={remedies.includes(remedy)}
            onFocus={() => setFocused(remedy)}
            onBlur={() => setFocused(null)}
            onClick={() =>
              void runAction(`end ${remedy.verb}`, remedy.label, () => call('lab_act', remedy.act))
            }
          >
            {remedy.label}
          </ActionButton>
        ))}
      </div>
    </div>
  );
}
