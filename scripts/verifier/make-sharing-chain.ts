/**
 * A protocol 6 chain for the verifier's tests: seeded traffic around a fixed script of policy changes, an admission, an
 * expulsion and outages.
 *
 * Usage: npx tsx scripts/verifier/make-sharing-chain.ts --out FILE [--seed N] [--upgrade] [--sealed]
 *
 * --upgrade starts at protocol 5. The clearing rule is the seed modulo 4.
 */
import { writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { CHAIN_FILE } from '../../node/cli/commands/export/chain.ts';
import { marketClockMs } from '../../node/consensus/header-chain.ts';
import { createTestChain, mineBlock, signTransaction } from '../../node/consensus/testing/helpers.ts';
import { accountSigner } from '../../node/market/testing/helpers.ts';
import { stepAt } from '../../node/market/windows.ts';
import { encode, kindOf } from '../../node/protocol/codec.ts';
import { genesisToJson } from '../../node/protocol/genesis-file.ts';
import { Receipts } from '../../node/protocol/receipts.ts';
import { Block } from '../../node/protocol/types.ts';
import { toHex } from '../../node/util/bytes.ts';
import { communityOf, createTraffic, NEWCOMER } from './sharing-scenario.ts';

const BLOCKS = 44;
const OUTAGE = { height: 34, steps: 70 };

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: '0' },
    upgrade: { type: 'boolean', default: false },
    sealed: { type: 'boolean', default: false },
    out: { type: 'string' },
  },
});
if (values.out === undefined) throw new Error('--out FILE is missing');

const scenario = { seed: BigInt(values.seed), isUpgraded: values.upgrade, isSealed: values.sealed };
const { rules, genesisNode, genesisState } = createTestChain(communityOf(scenario));
const { genesis } = rules;
const traffic = createTraffic(scenario);
const document = JSON.parse(genesisToJson({ genesis, nonce: genesisNode.signed.header.nonce })) as object;
const lines: object[] = [{ ...CHAIN_FILE, ...document }];
let tip = { parent: genesisNode, state: genesisState };
for (let height = 1; height <= BLOCKS; height++) {
  const candidates = traffic(stepAt(genesis, marketClockMs(tip.parent)), tip.state).map((body) =>
    signTransaction(rules, body, kindOf(body) === 'register' ? [accountSigner(NEWCOMER)] : undefined),
  );
  const steps = height === OUTAGE.height ? OUTAGE.steps : 1;
  const timestampMs = tip.parent.timestampMs + steps * genesis.params.stepMs;
  const author = height % genesis.miners.length;
  const { block, node, execution } = mineBlock(rules, { ...tip, timestampMs, author }, candidates);
  lines.push({
    height,
    block: toHex(encode(Block, block)),
    receipts: toHex(encode(Receipts, execution.receipts)),
  });
  tip = { parent: node, state: execution.state };
}
writeFileSync(values.out, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
console.log(`${values.out}: ${BLOCKS} blocks`);
