/** When miners got and lost their seats. */
import type { RpcCall } from '../../../daemon/rpc/client-pool.ts';
import type { MinerPower } from './blockchain-csv.ts';
import { readAllPages } from './collect.ts';

const isNoKey = (key: unknown): boolean => /^0+$/.test(String(key));

/** Adds to each miner the decrees that gave or took its seat. */
export async function askSeats(call: RpcCall, miners: readonly MinerPower[]): Promise<MinerPower[]> {
  const actions = await readAllPages((cursor) =>
    call('regulator_listActions', { kind: 'miner-change', cursor }),
  );
  if (actions.length === 0) return [...miners];

  // A decree names the miner that it replaces only by its key, which is the account's unless a decree gave another.
  const holders = new Map<unknown, string | null>();
  for (const { member } of miners) holders.set((await call('prosumer_get', { id: member })).key, member);

  const changes: { member: string | null | undefined; height: number; hasSeat: boolean }[] = [];
  for (const { member, blockHeight: height, transaction } of actions.toReversed()) {
    const { transactions } = await call('chain_getBlock', { height, transactions: 'full' });
    const decree = transactions
      .filter((each) => typeof each !== 'string')
      .find(({ id }) => id === transaction);
    const { oldKey, newKey } = decree!.payload;

    if (!isNoKey(oldKey))
      changes.push({ member: isNoKey(newKey) ? member : holders.get(oldKey), height, hasSeat: false });
    if (!isNoKey(newKey)) changes.push({ member, height, hasSeat: true });
    holders.set(newKey, member);
  }

  return miners.map((miner) => ({
    ...miner,
    decrees: changes.filter(({ member }) => member === miner.member),
  }));
}
