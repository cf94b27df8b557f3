/** The public API of `wattmesh/testnet`: docs/guides/test-kit.md. */
import type { Testnet, TestnetOptions } from './interface.ts';
import { startRemote } from './remote.ts';
import { runTest } from './run-test.ts';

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
export async function startTestnet(options: TestnetOptions = {}): Promise<Testnet> {
  return (await startRemote(options)).net;
}

/**
 * Starts a testnet like `startTestnet`, runs your test on it, and closes it. If the test throws, the folder is kept, and
 * this rejects with an error that names it and has the original as its `cause`.
 *
 * @example
 * ```js
 * import { withTestnet } from 'wattmesh/testnet';
 *
 * const { status } = await withTestnet({ miners: 1, prosumers: 0, warmUpDays: 0 }, async (net) => {
 *   await net.advance({ steps: 2 });
 *   return net.check({ assert: true });
 * });
 * console.log(status);
 * ```
 */
export function withTestnet<T>(options: TestnetOptions, test: (net: Testnet) => T | Promise<T>): Promise<T> {
  return runTest(options, test);
}
