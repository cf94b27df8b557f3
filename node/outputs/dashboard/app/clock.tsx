/** The header's clock: the step in delivery and its hour, and on a paced testnet the buttons that advance it. */
import { calendar } from '../format.ts';
import { messages } from '../messages.ts';
import { type Advance, advance, runAction } from '../rpc/actions.ts';
import { useRpc } from '../rpc/queries.ts';
import { ActionButton } from './action.tsx';
import { useOutage } from './outage.tsx';

const text = messages.app.clock;

const ADVANCES: readonly { label: string; hint: string; goal: Advance }[] = [
  { label: text.oneBlock, hint: text.blocksHint(1), goal: { blocks: 1 } },
  { label: text.tenBlocks, hint: text.blocksHint(10), goal: { blocks: 10 } },
  { label: text.oneStep, hint: text.stepHint, goal: { steps: 1 } },
];

/** Undefined unless the node belongs to a testnet that can be advanced. */
export const usePacedTestnet = () => useRpc('node_info', {}, { fresh: 'step' }).data?.pacedClock?.testnet;

export function Clock() {
  const info = useRpc('chain_getInfo', {}).data;
  const testnet = usePacedTestnet();
  const isGone = useOutage() !== null;
  if (info === undefined) return null;

  const { step, calendar: steps } = info;

  return (
    <div className="clock">
      <p className={isGone ? 'outdated' : undefined}>
        <strong>{step < 0 ? text.beforeStart : `${messages.app.step} ${step}`}</strong>
        <small>{calendar(steps.startMs + Math.max(0, step) * steps.stepMs)}</small>
      </p>
      {testnet !== undefined &&
        ADVANCES.map(({ label, hint, goal }) => (
          <ActionButton
            key={label}
            actionId={label}
            title={hint}
            isAvailable={!isGone}
            onClick={() => void runAction(label, label, () => advance(goal))}
          >
            {label}
          </ActionButton>
        ))}
    </div>
  );
}
