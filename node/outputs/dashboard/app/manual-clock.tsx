/** Says that a testnet's manual clock stands, and how to move it. */
import { Link } from 'wouter';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { describeStep } from '../../../platform/util/step-text.ts';
import { messages } from '../messages.ts';
import { useRpc } from '../rpc/queries.ts';

const text = messages.app.manualClock;

/** Undefined unless the node belongs to a testnet that can be advanced. */
export const usePacedTestnet = () => useRpc('node_info', {}, { fresh: 'step' }).data?.pacedClock?.testnet;

export function ManualClock() {
  const testnet = usePacedTestnet();
  const step = useRpc('chain_getInfo', {}).data?.step;
  if (!testnet?.manualClock || step === undefined) return null;

  return (
    <p className="quiet standing">
      <strong>{text.stands(describeStep(step))}</strong> {text.move}{' '}
      <Link href="/lab">{messages.pages.lab}</Link>
      {text.orRun} <code>wattmesh testnet advance --dir {shellWord(testnet.dir)}</code>
    </p>
  );
}
