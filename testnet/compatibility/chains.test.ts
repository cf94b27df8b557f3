/** Stored chains with every kind of transaction still execute to the roots in their headers. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { beforeAll, expect, it } from 'vitest';
import { checkExecution, executeBody, isViolation } from '../../node/chain/consensus/apply-block.ts';
import { genesisRoot } from '../../node/chain/consensus/genesis.ts';
import { checkHeader } from '../../node/chain/consensus/header.ts';
import { linkHeader, marketClockMs } from '../../node/chain/consensus/header-chain.ts';
import { decode } from '../../node/chain/protocol/codec.ts';
import { genesisFromJson } from '../../node/chain/protocol/genesis-file.ts';
import { Block } from '../../node/chain/protocol/types.ts';
import { genesisAnchorOf } from '../../node/daemon/store/chain/restore.ts';
import { loadVerifier } from '../../node/platform/crypto/ed25519.ts';
import { installHasher } from '../../node/platform/crypto/hasher.ts';
import { fromHex } from '../../node/platform/util/bytes.ts';

/** Tips as the Python verifier reports them. They are pinned, so that regenerating a chain cannot hide a rule change. */
const TIPS = {
  'feeder-pairwise': '0002f92d4a5b3d7eeb0d999ed67a42ef02ee55f48202104054b26907b66f05da',
  'sealed-kda': '00042901a1caa261f70e699106039968d2cce63cc97517c941d04acdc3253121',
  sharing: '000415515e07df694817d42fb5545c2ab94f94a569271689815c498745d9fa3d',
  upgraded: '000a0ec610fd99b49f69f7a1a02540c6cae37821ac6df4c9311a48e6e6c68f6c',
  authorities: '00063f56e65e898d03785623f1df780049dcf274f31b0dc5231f7c2663512817',
  'version-7': '00001885155d63f794df1a7f103531ac86ba6b13d64d9ddf7bbcafa5332f493c',
};

beforeAll(() => installHasher());

it.each(Object.entries(TIPS))('accepts every block of %s', (name, tip) => {
  const file = new URL(`../../scripts/verifier/tests/data/${name}.jsonl.gz`, import.meta.url);
  const lines = gunzipSync(readFileSync(file)).toString().trimEnd().split('\n');
  const [first, ...entries] = lines.map((line) => JSON.parse(line));
  const document = genesisFromJson(JSON.stringify({ genesis: first.genesis, nonce: first.nonce }));
  const { genesis } = document;
  const rules = { genesis, genesisRoot: genesisRoot(genesis), verifier: loadVerifier().verifier };
  const beginning = genesisAnchorOf(document);
  let { state } = beginning;
  let parent = linkHeader(null, beginning.block.signedHeader);
  for (const entry of entries) {
    const block = decode(Block, fromHex(entry.block)!)!;
    const { height, author } = block.signedHeader.header.body;
    expect(checkHeader(rules, parent, block.signedHeader), `header ${height}`).toBeNull();
    const input = { parentState: state, clockMs: marketClockMs(parent), height, author };
    const execution = executeBody(rules, input, { transactions: block.transactions, isKnown: () => false });
    if (isViolation(execution)) throw new Error(`block ${height}: ${execution.message}`);
    expect(checkExecution(block, execution), `block ${height}`).toBeNull();
    state = execution.state;
    parent = linkHeader(parent, block.signedHeader);
  }
  expect(parent.idHex).toBe(tip);
});
