/**
 * A members-only chain for the verifier's tests in which every kind of authority changes, and four of ten miners are lost
 * and replaced by a recovery. Prints the heights at which the node hands over to a new miner set.
 *
 * Usage: npx tsx scripts/verifier/make-authorities-chain.ts --out FILE [--seed N]
 */
import { parseArgs } from 'node:util';
import { conflictsAt } from '../../node/consensus/conflicts.ts';
import { finalityOf } from '../../node/consensus/finality.ts';
import { createGenesisBlock, createGenesisState, genesisRoot } from '../../node/consensus/genesis.ts';
import { checkHeader } from '../../node/consensus/header.ts';
import { type HeaderNode, linkHeader, marketClockMs } from '../../node/consensus/header-chain.ts';
import { findNonce, mineBlock, signHeader, signTransaction } from '../../node/consensus/testing/helpers.ts';
import {
  accountSigner,
  createTestGenesis,
  decree,
  observation,
  oracleSigner,
  regulatorSigner,
  testVerifier,
} from '../../node/market/testing/helpers.ts';
import { stepAt } from '../../node/market/windows.ts';
import { authoritiesOf, indexOfKey, isKey, NO_KEY } from '../../node/protocol/authorities.ts';
import type { AuthorityChange } from '../../node/protocol/authority-types.ts';
import { encodeSignal, signalOf } from '../../node/protocol/miner-signal.ts';
import type { StateStore } from '../../node/protocol/state-store.ts';
import type { HeaderBody } from '../../node/protocol/types.ts';
import { assert } from '../../node/util/errors.ts';
import { createRng } from '../../node/util/rng.ts';
import { type ChainEntry, writeChain } from './chain-file.ts';

const BLOCKS = 125;
const STEP_MS = 360_000;
const LOSS = { height: 80, members: [2, 3, 4, 5] };
const RECOVERY = { height: 95, checkpointHeight: 84 };

const { values } = parseArgs({
  options: { seed: { type: 'string', default: '0' }, out: { type: 'string' } },
});
if (values.out === undefined) throw new Error('--out FILE is missing');

/** Test keys by role. */
const SIGNERS = [accountSigner, oracleSigner, regulatorSigner].map((signer) =>
  Array.from({ length: 16 }, (_, index) => signer(index)),
);
const KEYS = SIGNERS.map((signers) => signers.map(({ publicKey }) => publicKey));
const [MINER, ORACLE, REGULATOR] = [0, 1, 2];
const signerOf = (role: number, key: Uint8Array) => SIGNERS[role]![indexOfKey(KEYS[role]!, key)]!;

function change(role: number, from: number | null, to: number | null): AuthorityChange {
  const key = (index: number | null) => (index === null ? NO_KEY : KEYS[role]![index]!);
  const member = role === MINER ? (to ?? 0) : 0;
  return { role, oldKey: key(from), newKey: key(to), member, threshold: role === REGULATOR ? 2 : 0 };
}

const CHANGES: Record<number, AuthorityChange> = {
  2: change(MINER, null, 10),
  3: change(MINER, 0, null),
  4: { ...change(MINER, 1, 15), member: 1 },
  5: change(REGULATOR, null, 1),
  6: change(REGULATOR, null, 2),
  7: change(REGULATOR, 0, 3),
  8: change(REGULATOR, 1, null),
  10: change(ORACLE, null, 3),
  20: change(ORACLE, 1, null),
  35: change(ORACLE, null, 4),
  50: change(ORACLE, 0, 5),
  81: change(MINER, 2, 11),
  82: change(MINER, 3, 12),
  83: change(MINER, 4, 13),
  84: change(MINER, 5, 14),
  85: change(MINER, null, 0),
};

const params = {
  spacingMs: 30_000,
  finalityDepth: 3,
  authorSpacing: 1,
  stepMs: STEP_MS,
  firstStepDelayMs: STEP_MS,
  orderWindowMs: STEP_MS,
  readingWindowMs: STEP_MS,
};
const genesis = { ...createTestGenesis({ version: 6, members: 15, params }), membersOnly: true };
const rules = { genesis, genesisRoot: genesisRoot(genesis), verifier: testVerifier };
const genesisState = createGenesisState(genesis);
const genesisNode = linkHeader(null, createGenesisBlock(genesis, genesisState).signedHeader);
const { minerSchedule, finalHeight } = finalityOf(genesis);
const rng = createRng(BigInt(values.seed));
const path = [genesisNode];

function candidatesOn(parent: HeaderNode, state: StateStore) {
  const step = stepAt(genesis, marketClockMs(parent)) + 1;
  const { regulators, regulatorThreshold, oracles } = authoritiesOf(genesis, state);
  const reports = oracles.flatMap((key, slot) =>
    isKey(key) ? [signTransaction(rules, observation(step, slot, 1000 * slot), [signerOf(ORACLE, key)])] : [],
  );
  const payload = CHANGES[parent.height + 1];
  if (payload === undefined) return reports;
  const body = decree('authority', { step, sequence: state.market().adminSequence }, payload);
  const signers = regulators.slice(-regulatorThreshold).map((key) => signerOf(REGULATOR, key));
  return [...reports, signTransaction(rules, body, signers)];
}

function authorOn(parent: HeaderNode) {
  if (parent.height + 1 === RECOVERY.height) return { member: 14, key: accountSigner(14).publicKey };
  const absent = [
    ...path.slice(-4).map(({ author }) => author),
    ...(parent.height < LOSS.height ? [] : LOSS.members),
  ];
  const miners = minerSchedule(parent).inForce.miners.filter(({ member }) => !absent.includes(member));
  return miners[rng.below(miners.length)]!;
}

function conflictsOf(body: HeaderBody): Uint8Array {
  const { height } = body;
  if (height === RECOVERY.height) {
    return encodeSignal({ kind: 'recovery', checkpoint: path[RECOVERY.checkpointHeight]!.id });
  }
  if (signalOf(body) !== null || rng.below(4) > 0) return body.conflicts;
  return conflictsAt(height, [{ after: Math.max(0, height - 12), upTo: height - 1 - rng.below(6) }]);
}

const entries: ChainEntry[] = [];
let state = genesisState;
for (let height = 1; height <= BLOCKS; height++) {
  const parent = path.at(-1)!;
  const { member, key } = authorOn(parent);
  const { block, execution } = mineBlock(
    rules,
    { parent, state, author: member },
    candidatesOn(parent, state),
  );
  const mined = block.signedHeader.header.body;
  const body = { ...mined, conflicts: conflictsOf(mined) };
  const signedHeader = signHeader(rules, { body, nonce: findNonce(body) }, indexOfKey(KEYS[MINER]!, key));
  assert(checkHeader(rules, parent, signedHeader) === null, `the node refuses header ${height}`);
  const node = linkHeader(parent, signedHeader);
  if (minerSchedule(node).sinceHeight === height)
    console.log(`handover ${height}, final ${finalHeight(node)}`);
  path.push(node);
  entries.push({ block: { ...block, signedHeader }, receipts: execution.receipts });
  state = execution.state;
}
writeChain(values.out, { rules, genesisNode, genesisState }, entries);
