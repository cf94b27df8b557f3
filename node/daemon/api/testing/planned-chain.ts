/** A mined chain with chosen flows and transactions, queried through the RPC dispatcher. */

import { createGenesisBlock } from '../../../chain/consensus/genesis.ts';
import { marketClockMs } from '../../../chain/consensus/header-chain.ts';
import { createTestChain, mineBlock, signTransaction } from '../../../chain/consensus/testing/helpers.ts';
import { createChain } from '../../../chain/core/chain.ts';
import { emptyReceipts } from '../../../chain/market/context.ts';
import { flatTariff, type PlannedStep } from '../../../chain/market/sharing/testing/community.ts';
import { reading, type TestCommunity } from '../../../chain/market/testing/helpers.ts';
import { transactionIdHex } from '../../../chain/protocol/codec.ts';
import type { Transaction } from '../../../chain/protocol/types.ts';
import type { NodeAccess } from '../../access/node-access.ts';
import { callersOf } from './access.ts';
import { addBlocks, storeOf } from './stored-blocks.ts';

/** Mines until all steps are settled. Each transaction enters the first block that accepts it. */
export function plannedChain(steps: readonly PlannedStep[], given: TestCommunity = {}) {
  const registers = steps[0]!.flowsWh.map(() => ({ importWh: 0, exportWh: 0 }));
  const { rules, genesisNode, genesisState } = createTestChain({
    version: 6,
    members: registers.length,
    miners: 1,
    grantNanoEur: 0n,
    member: { connectionW: 20_000 },
    ...given,
    policy: { tariff: flatTariff(), minerFeeShareBps: 0, ...given.policy },
  });
  let pending = steps
    .flatMap(({ flowsWh, bodies = [], silent = [] }, step) => [
      ...bodies,
      ...flowsWh.flatMap((flowWh, member) => {
        const register = registers[member]!;
        register[flowWh > 0 ? 'importWh' : 'exportWh'] += Math.abs(flowWh);
        return silent.includes(member) ? [] : [reading(step, member, register.importWh, register.exportWh)];
      }),
    ])
    .map((body) => signTransaction(rules, body));
  let on = { parent: genesisNode, state: genesisState };
  const execution = { ...mineBlock(rules, on).execution, state: genesisState, receipts: emptyReceipts() };
  const genesis = createGenesisBlock(rules.genesis, genesisState);
  const chain = createChain(rules, { genesis, headers: [], execution, finalHeight: 0 });
  const mine = () => {
    const mined = mineBlock(rules, on, pending);
    const added = chain.addHeader(mined.block.signedHeader, Number.MAX_SAFE_INTEGER);
    if (added.outcome !== 'added' || chain.addBody(added.node, mined.block) !== null) {
      throw new Error(`block ${mined.node.height} was rejected`);
    }
    chain.advance(() => true);
    pending = pending.filter((transaction) => !mined.block.transactions.includes(transaction));
    on = { parent: mined.node, state: mined.execution.state };
    return mined;
  };
  const requireIncluded = () => {
    if (pending.length > 0) throw new Error(`${pending.length} transactions were never included`);
  };
  const blocks = [];
  while (on.state.market().nextToSettle < steps.length) blocks.push(mine());
  requireIncluded();
  const store = storeOf(blocks);
  /** Mines one more block. */
  const submit = async (transaction: Transaction) => {
    pending = [transaction];
    addBlocks(store, [mine()]);
    requireIncluded();
    return { idHex: transactionIdHex(transaction), violation: null };
  };
  const core = { chain, mempool: { list: () => [] }, clockMs: () => marketClockMs(on.parent) };
  const config = { member: null, lab: null, roles: [] };
  const access = {
    core,
    store,
    config,
    submit,
    nowMs: core.clockMs,
    refusedBlocks: () => [],
    dataDir: '/data/node-01',
  } as unknown as NodeAccess;
  return { ...callersOf(access), access, state: on.state };
}
