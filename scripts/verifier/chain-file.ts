/** Writes a test chain in the format of `wattmesh export chain`. */
import { writeFileSync } from 'node:fs';
import { CHAIN_FILE } from '../../node/cli/commands/export/chain.ts';
import type { TestChain } from '../../node/consensus/testing/helpers.ts';
import { encode } from '../../node/protocol/codec.ts';
import { genesisToJson } from '../../node/protocol/genesis-file.ts';
import { Receipts } from '../../node/protocol/receipts.ts';
import { Block } from '../../node/protocol/types.ts';
import { toHex } from '../../node/util/bytes.ts';

export interface ChainEntry {
  block: Block;
  receipts: Receipts;
}

export function writeChain(path: string, { rules, genesisNode }: TestChain, entries: ChainEntry[]): void {
  const document = genesisToJson({ genesis: rules.genesis, nonce: genesisNode.signed.header.nonce });
  const lines = [
    { ...CHAIN_FILE, ...(JSON.parse(document) as object) },
    ...entries.map(({ block, receipts }) => ({
      height: block.signedHeader.header.body.height,
      block: toHex(encode(Block, block)),
      receipts: toHex(encode(Receipts, receipts)),
    })),
  ];
  writeFileSync(path, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  console.log(`${path}: ${entries.length} blocks`);
}
