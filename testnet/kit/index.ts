/** The public API of `wattmesh/testnet`: docs/guides/test-kit.md. */
import type { Testnet, TestnetOptions } from './interface.ts';
import { startRemote } from './remote.ts';

export type {
  Scenario,
  ScenarioNet,
  Testnet,
  TestnetCheck,
  TestnetNode,
  TestnetOptions,
} from './interface.ts';

/** Starts real nodes, and resolves when all are connected and hold a block. Its clock then stands. Prints nothing. */
export function startTestnet(options: TestnetOptions = {}): Promise<Testnet> {
  return startRemote(options);
}
