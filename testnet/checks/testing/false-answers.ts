/** Makes a node with a planted fault answer as if its chain were broken. See live-faults.ts. */
import type { NodeAccess } from '../../../node/daemon/access/node-access.ts';
import type { Result, RpcHandlers } from '../../../node/daemon/rpc/schema/methods.ts';

type Changes = { [M in keyof RpcHandlers]?: (answer: Result<M>) => Partial<Result<M>> };

const OTHER_HASH = 'f'.repeat(64);

function changeAnswers(handlers: RpcHandlers, changes: Changes): RpcHandlers {
  const changed = Object.entries(changes).map(([method, change]) => [
    method,
    async (...call: unknown[]) => {
      const answer = await Reflect.get(handlers, method)(...call);
      return { ...answer, ...(change as (answer: unknown) => object)(answer) };
    },
  ]);
  return { ...handlers, ...Object.fromEntries(changed) };
}

/** After a call of `net_traffic`, all blocks have other hashes, and none holds a transaction. */
function rewriteHistory(handlers: RpcHandlers): RpcHandlers {
  let isRewritten = false;
  const rename = (hash: string): string => (isRewritten ? `f${hash.slice(1)}` : hash);

  return {
    ...changeAnswers(handlers, {
      net_traffic() {
        isRewritten = true;
        return {};
      },
      chain_getInfo: ({ hash }) => ({ hash: rename(hash) }),
      chain_getBlocks: ({ items }) => ({
        items: items.map((block) => ({ ...block, hash: rename(block.hash), parent: rename(block.parent) })),
      }),
    }),
    chain_getBlock: (params, caller) =>
      handlers.chain_getBlock(
        params.hash?.startsWith('f') ? { height: 0, transactions: 'full' } : params,
        caller,
      ),
    tx_get: (params, caller) => handlers.tx_get(isRewritten ? { id: OTHER_HASH } : params, caller),
  };
}

function hideFinality(handlers: RpcHandlers): RpcHandlers {
  return {
    ...changeAnswers(handlers, { chain_getInfo: () => ({ finalHeight: 0 }) }),
    chain_getBlock: (params, caller) =>
      handlers.chain_getBlock(params.height === 'final' ? { ...params, height: 0 } : params, caller),
  };
}

export function falsify(handlers: RpcHandlers, { config }: NodeAccess): RpcHandlers {
  const plant = process.env.PLANT;
  if (plant === 'rewrite') return rewriteHistory(handlers);
  if (plant === 'no-finality') return hideFinality(handlers);
  if (plant !== 'wrong-results') return handlers;

  return changeAnswers(handlers, {
    chain_verify: () => (config.name === 'n02' ? { ok: false, hash: OTHER_HASH, stateRoot: OTHER_HASH } : {}),
    community_getKpis: () => ({ residualWh: 1 }),
    lab_getHomes: ({ lines }) => ({ lines: lines.slice(0, 1) }),
    lab_getRecord: ({ startsMs, blocksMined }) => ({
      startsMs: [startsMs[0]! + 60_000],
      blocksStale: blocksMined,
    }),
    chain_getProof: ({ branch }) => ({ branch: [OTHER_HASH, ...branch.slice(1)] }),
    chain_getBlock: ({ receipts }) => ({
      receipts: receipts && { ...receipts, settlements: receipts.settlements.filter(({ step }) => step < 3) },
    }),
  });
}
