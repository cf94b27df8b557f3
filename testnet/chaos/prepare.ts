/** Waits until a scenario's first fault has something to lose. */
import { stepAt } from '../../node/chain/market/windows.ts';
import type { Genesis } from '../../node/chain/protocol/types.ts';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import { buildGenesis } from '../../node/inputs/community/genesis.ts';
import { type Check, checkThat } from '../../node/outputs/reports/chain/check.ts';
import { ignoreSilence } from '../checks/patient-call.ts';
import { askFullTips } from '../network/clock/advance.ts';
import type { Network } from '../network/network.ts';
import { type Finding, waitUntil } from '../setup/wait.ts';

export const PREPARED = 'transactions were final before the first fault';

/** In block spacings, beyond the finality depth. */
const LIMIT_SPACINGS = 150;
/** A few homes may have nothing to trade for hours. */
const TRADELESS_STEPS = 3;
const POLL_MS = 500;

async function findFinalTrade(network: Network, genesis: Genesis): Promise<Finding & { outcome: string }> {
  const waiting = { awaited: 'a final trade', outcome: 'no trade became final; continuing without one' };
  const [leader] = await askFullTips(network);
  if (leader === undefined) return waiting;

  const asked = (['P2P', 'AUCTION'] as const).map((kind) =>
    callOf(leader)('market_listTrades', { kind, order: 'asc', limit: 1 }),
  );
  const trades = (await Promise.all(asked).catch(ignoreSilence))?.flatMap(({ items }) => items);
  const final = trades?.find((trade) => trade.final);
  if (final) return { awaited: null, outcome: `a trade is final, in block ${final.blockHeight}` };

  if (trades?.length === 0 && stepAt(genesis, leader.info.marketClockMs) >= TRADELESS_STEPS)
    return {
      awaited: null,
      outcome: `no trade was agreed in ${TRADELESS_STEPS} steps; continuing without one`,
    };
  return waiting;
}

/** Waits for a final transaction and, on a paced clock, for a final trade between homes. */
export async function prepareFirstFault(network: Network, log: (text: string) => void): Promise<Check> {
  const { clock, testnet, start } = network;
  const genesis = buildGenesis(testnet.manifest);
  const limitMs = (genesis.params.finalityDepth + LIMIT_SPACINGS) * genesis.params.spacingMs;
  const endMs = clock.nowMs() + limitMs;
  const wait = { signal: start.signal, pollMs: POLL_MS, givesUp: () => clock.nowMs() > endMs };

  const isAnyFinal = async () => {
    const final = await network.watch().countFinal();
    return { awaited: final === 0 ? 'a final transaction' : null, final };
  };

  clock.run();
  if (clock.pacer) {
    log('waiting for the first final trade');
    log((await waitUntil(() => findFinalTrade(network, genesis), wait)).outcome);
  }

  if ((await isAnyFinal()).final === 0) log('waiting for the first final transaction');
  const { final } = await waitUntil(isAnyFinal, wait);
  await clock.stand();

  const detail = final > 0 ? `final transactions: ${final}` : `none within ${limitMs / 1000} s`;
  return checkThat(PREPARED, final > 0, detail);
}
