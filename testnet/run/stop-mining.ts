/** Halts a finished run's chain, so that further trading does not compete with its verification for the CPU. */
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { adminCall } from '../launcher/control.ts';
import { runningNodes, type Testnet } from '../launcher/state.ts';

/** Returns a note for each running miner that did not confirm. The verification does not depend on the outcome. */
export async function stopMining(testnet: Testnet): Promise<string[]> {
  const running = runningNodes(testnet.dir, testnet.manifest);
  const miners = testnet.manifest.nodes.filter(
    ({ name, roles }) => roles.includes('miner') && running.has(name),
  );
  const notes = miners.map(async ({ name }) => {
    try {
      await adminCall(testnet, name)('mining_stop', {});
      return [];
    } catch (error) {
      if (!(error instanceof WattmeshError)) throw error;
      return [`${name} may still be mining: ${error.message}`];
    }
  });
  return (await Promise.all(notes)).flat();
}
