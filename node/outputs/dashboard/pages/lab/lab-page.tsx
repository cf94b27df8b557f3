/** Fault injection on a testnet, with the same commands as `wattmesh testnet`, and its effects. */

import { useState } from 'react';
import type { ParamsInput, Result } from '../../../../daemon/rpc/schema/methods.ts';
import { usePacedTestnet } from '../../app/clock.tsx';
import { Await, Failure, Panel } from '../../app/parts.tsx';
import { TokenField } from '../../app/token-field.tsx';
import { NodeWarnings } from '../../app/warnings.tsx';
import { duration } from '../../format.ts';
import { messages } from '../../messages.ts';
import { call, type RpcFailure } from '../../rpc/client.ts';
import { useEnding } from '../../rpc/ended.ts';
import { useTestnet } from '../../rpc/testnet.ts';
import { NetworkPictures } from '../network/pictures.tsx';
import { NodeTable } from '../network/testnet-nodes.tsx';

const text = messages.lab;
const NODE_VERBS = ['kill', 'start', 'pause', 'resume', 'slow', 'skew', 'corrupt'] as const;
const ADVANCES = [
  { unit: 'blocks', label: text.nextBlock },
  { unit: 'steps', label: text.nextStep },
] as const;

type Act = ParamsInput<'lab_act'>;
interface Done {
  readonly answer: Result<'lab_act'> | null;
  readonly failure: RpcFailure | null;
}

export default function LabPage() {
  const lab = useTestnet();
  const hasEnded = useEnding() !== undefined;

  if (hasEnded) {
    return (
      <>
        <h1>{text.title}</h1>
        <p className="below">
          {text.ended} <code>wattmesh testnet up</code>
        </p>
      </>
    );
  }

  return (
    <>
      <h1>{text.title}</h1>
      <p>{text.intro}</p>
      <Await query={lab}>
        {({ nodes, self }) => (
          <div className="grid">
            <Panel title={text.faults} wide>
              <Faults names={nodes.map(({ name }) => name)} self={self} />
            </Panel>
            <NetworkPictures />
            <Panel title={messages.network.nodes} wide>
              <NodeTable nodes={nodes} />
            </Panel>
          </div>
        )}
      </Await>
      <NodeWarnings />
    </>
  );
}

/** Advances by one block or step, and words the result like a command's. */
async function advance(unit: 'blocks' | 'steps'): Promise<Result<'lab_act'>> {
  const { settledStep, height, durationMs } = await call('lab_advance', { [unit]: 1 });
  const command = `wattmesh testnet advance --${unit} 1`;
  return { ok: true, exitCode: 0, command, output: text.advanced(settledStep, height), durationMs };
}

function Faults({ names, self }: { names: readonly string[]; self: string }) {
  const [node, setNode] = useState(names.find((name) => name !== self) ?? self);
  const [busy, setBusy] = useState<string | null>(null);
  const [done, setDone] = useState<Done>({ answer: null, failure: null });
  const isPaced = usePacedTestnet() !== undefined;
  const run = async (label: string, send: () => Promise<Result<'lab_act'>>) => {
    setBusy(label);
    try {
      setDone({ answer: await send(), failure: null });
    } catch (error) {
      setDone({ answer: null, failure: error as RpcFailure });
    } finally {
      setBusy(null);
    }
  };
  const act = (given: Act) => run(text.verbs[given.verb], () => call('lab_act', given));

  return (
    <>
      <div className="form">
        <TokenField />
        <label>
          {messages.network.node}
          <select value={node} onChange={(event) => setNode(event.target.value)}>
            {names.map((name) => (
              <option key={name} value={name}>
                {name === self ? `${name} (${messages.network.thisNode})` : name}
              </option>
            ))}
          </select>
        </label>
      </div>
      <p className="steps">
        {NODE_VERBS.map((verb) => (
          <button
            key={verb}
            type="button"
            disabled={busy !== null}
            onClick={() => void act(actOf(verb, node))}
          >
            {text.verbs[verb]}
          </button>
        ))}
        <button type="button" disabled={busy !== null} onClick={() => void act({ verb: 'partition' })}>
          {text.verbs.partition}
        </button>
        <button type="button" disabled={busy !== null} onClick={() => void act({ verb: 'heal', wait: true })}>
          {text.verbs.heal}
        </button>
        {isPaced &&
          ADVANCES.map(({ unit, label }) => (
            <button
              key={unit}
              type="button"
              disabled={busy !== null}
              onClick={() => void run(label, () => advance(unit))}
            >
              {label}
            </button>
          ))}
      </p>
      <Outcome busy={busy} done={done} />
    </>
  );
}

function Outcome({ busy, done }: { busy: string | null; done: Done }) {
  return (
    <>
      {busy !== null && <p role="status">{text.working(busy)}</p>}
      <Failure failure={done.failure} />
      {done.answer !== null && (
        <div role="status" className={done.answer.ok ? 'notice good' : 'notice bad'}>
          <p>
            <code>{done.answer.command}</code> ({duration(done.answer.durationMs)})
          </p>
          <pre>{done.answer.output.trim()}</pre>
        </div>
      )}
    </>
  );
}

function actOf(verb: (typeof NODE_VERBS)[number], node: string): Act {
  if (verb === 'slow') return { verb, node, delayMs: 300, jitterMs: 50 };
  if (verb === 'skew') return { verb, node, offsetMs: 14_000 };
  return { verb, node };
}
