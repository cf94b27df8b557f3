/** Executes a block of 500 orders over 1 000 accounts, with and without already verified signatures. */
import { executeBody, isViolation } from '../../node/chain/consensus/apply-block.ts';
import { createGenesisState, genesisRoot } from '../../node/chain/consensus/genesis.ts';
import { createBody, transactionId } from '../../node/chain/protocol/codec.ts';
import { transactionMessage } from '../../node/chain/protocol/signing.ts';
import { PROTOCOL_VERSION, type Transaction, Transactions } from '../../node/chain/protocol/types.ts';
import { createSimCommunity } from '../../node/lab/simulation/engine/community.ts';
import { loadVerifier, signerFromSeed } from '../../node/platform/crypto/ed25519.ts';
import { assert } from '../../node/platform/util/errors.ts';
import { type Benchmark, collectGarbage, compare, cpuTimeMs, median, round } from './interface.ts';

const ACCOUNTS = 1000;
const TRANSACTIONS = 500;
const ROUNDS = 31;

function prepare() {
  const community = createSimCommunity({
    version: PROTOCOL_VERSION,
    seed: 1n,
    members: ACCOUNTS,
    miners: 10,
    signerFromSeed,
  });
  const { genesis } = community.document;
  const { name, verifier } = loadVerifier();
  const rules = { genesis, genesisRoot: genesisRoot(genesis), verifier };
  const transactions = Array.from({ length: TRANSACTIONS }, (_, i): Transaction => {
    const account = 2 * i;
    const payload = { side: i % 2, energyWh: 500 + i, limitMicroEurPerKwh: 100_000 + i };
    const body = createBody({ kind: 'order', step: 0, account, sequence: 0, payload });
    const signature = community.members[account]!.account.sign(transactionMessage(rules.genesisRoot, body));
    return { body, signatures: [signature] };
  });
  const parentState = createGenesisState(genesis);
  parentState.root();
  const bytes = Transactions.serialize(transactions);
  return { rules, parentState, bytes, clockMs: genesis.timeMs, verifierName: name, verifier, transactions };
}

type Prepared = ReturnType<typeof prepare>;

/** CPU ms of one execution. The block is decoded again, as if from a peer, so that no roots are cached. */
function runOnce(prepared: Prepared, isKnown: boolean): number {
  const transactions = Transactions.deserialize(prepared.bytes.slice());
  const { parentState, clockMs, rules } = prepared;
  collectGarbage();
  const from = cpuTimeMs();
  const result = executeBody(
    rules,
    { parentState, clockMs, height: 1, author: 0 },
    { transactions, isKnown: () => isKnown },
  );
  const spent = cpuTimeMs() - from;
  assert(!isViolation(result), 'the benchmark block is valid');
  return spent;
}

/** Baseline: CPU ms to hash the transaction ids. The true lower bound also hashes the changed state leaves. */
function hashOnce(prepared: Prepared): number {
  const transactions = Transactions.deserialize(prepared.bytes.slice());
  const from = cpuTimeMs();
  for (const transaction of transactions) transactionId(transaction);
  return cpuTimeMs() - from;
}

function verifyOnce({ transactions, rules, verifier }: Prepared): number {
  const messages = transactions.map((transaction) => transactionMessage(rules.genesisRoot, transaction.body));
  const { members } = rules.genesis;
  collectGarbage();
  const from = cpuTimeMs();
  for (const [i, { body, signatures }] of transactions.entries()) {
    verifier.verify(members[body.account]!.key, messages[i]!, signatures[0]!);
  }
  return cpuTimeMs() - from;
}

export function benchApplyBlock(): Benchmark[] {
  const prepared = prepare();
  const known: number[] = [];
  const unknown: number[] = [];
  const hashes: number[] = [];
  const verifications: number[] = [];
  for (let i = 0; i < ROUNDS; i++) {
    // Run the same work before both executions, so that neither has warmer caches.
    verifications.push(verifyOnce(prepared));
    known.push(runOnce(prepared, true));
    verifyOnce(prepared);
    unknown.push(runOnce(prepared, false));
    hashes.push(hashOnce(prepared));
  }
  const extra = unknown.map((ms, i) => ms - known[i]!);
  // Compare per round: the machine's speed drifts, but adjacent measurements drift together.
  const extraRatio = median(extra.map((ms, i) => ms / verifications[i]!));
  return [
    compare({
      name: 'apply-block-known',
      value: median(known),
      unit: `CPU ms per block of ${TRANSACTIONS}, ${ACCOUNTS} accounts`,
      yardstick: { name: 'hashing the ids of its transactions', value: median(hashes), unit: 'CPU ms' },
    }),
    {
      name: 'apply-block-unknown',
      value: round(median(extra)),
      unit: 'additional CPU ms for signature verification',
      yardstick: {
        name: `${TRANSACTIONS} verifications by ${prepared.verifierName}`,
        value: round(median(verifications)),
        unit: 'CPU ms',
      },
      ratio: round(extraRatio),
    },
  ];
}
