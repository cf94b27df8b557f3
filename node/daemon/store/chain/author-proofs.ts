/** Links the keys that signed headers to the genesis root, for proof files. */
import { finalityOf } from '../../../chain/consensus/finality.ts';
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { listChangesUpTo } from '../../../chain/consensus/miner-set.ts';
import { isKey } from '../../../chain/protocol/authorities.ts';
import { encode } from '../../../chain/protocol/codec.ts';
import { decodeSignal } from '../../../chain/protocol/miner-signal.ts';
import { proveMiner } from '../../../chain/protocol/proof.ts';
import type { ProofFile } from '../../../chain/protocol/proof-file.ts';
import { type Genesis, Miner, SignedHeader } from '../../../chain/protocol/types.ts';

/** `nodes` ascend on one branch. Includes each change that gave a key to an author, and in turn that change's author. */
export function proveAuthors(
  genesis: Genesis,
  nodes: readonly HeaderNode[],
): Required<Pick<ProofFile, 'miners' | 'minerChanges'>> {
  const authors = new Set(nodes.map(({ author }) => author));
  const minerChanges: Uint8Array[] = [];
  for (const { signed } of listChangesUpTo(
    finalityOf(genesis).minerSchedule(nodes.at(-1)!).decreed,
  ).reverse()) {
    const signal = decodeSignal(signed.header.body);
    if (signal?.kind !== 'change' || !isKey(signal.newKey) || !authors.has(signal.member)) continue;
    minerChanges.unshift(encode(SignedHeader, signed));
    authors.add(signed.header.body.author);
  }

  const miners = genesis.miners.flatMap((miner, index) =>
    authors.has(miner.member)
      ? [{ index, encoded: encode(Miner, miner), branch: proveMiner(genesis, index).branch }]
      : [],
  );
  return { miners, minerChanges };
}
