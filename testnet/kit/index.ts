/** The public API of `wattmesh/testnet`: docs/guides/test-kit.md. */
import type { Testnet, TestnetOptions } from './interface.ts';
import { startRemote } from './remote.ts';

export type { TestnetBlock, TestnetEvent, TestnetHistory } from '../launcher/history/events.ts';
export type {
  Scenario,
  ScenarioNet,
  Testnet,
  TestnetCheck,
  TestnetNode,
  TestnetOptions,
  TestnetVerdict,
} from './interface.ts';

/**
 * Starts real nodes, and resolves when all are connected and hold a block. Its clock then stands. Prints nothing.
 *
 * @example
 * ```js
 * import { startTestnet } from 'wattmesh/testnet';
 *
 * const net = await startTestnet({ miners: 1, prosumers: 0, warmUpDays: 0 });
 * try {
 *   await net.advance({ blocks: 2 });
 *   const { height } = await net.node('n01').call('chain_getInfo');
 *   console.log(`height ${height}`);
 * } finally {
 *   await net.close();
 * }
 * ```
 */
export function startTestnet(options: TestnetOptions = {}): Promise<Testnet> {
  return startRemote(options);
}
