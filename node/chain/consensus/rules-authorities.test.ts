import { accountSigner, decree, oracleSigner, regulatorSigner } from '../market/testing/helpers.ts';
import { NO_KEY } from '../protocol/authorities.ts';
import type { AuthorityChange } from '../protocol/authority-types.ts';
import { encodeSignal } from '../protocol/miner-signal.ts';
import { checkHeader } from './header.ts';
import {
  type Case,
  createTestChain,
  describeRules,
  marketRow,
  mineBlock,
  mineHeader,
  signTransaction,
} from './testing/helpers.ts';

const COMMUNITY = { version: 6, members: 12, miners: 10 };
const keyOf = (member: number) => accountSigner(member).publicKey;
const ADD = { newKey: keyOf(10), member: 10 };
const REMOVE = { oldKey: keyOf(0) };
const REMOVE_ORACLE = { role: 1, oldKey: oracleSigner(0).publicKey };

const body = (fields: Partial<AuthorityChange>, sequence = 0) =>
  decree(
    'authority',
    { step: 0, sequence },
    { role: 0, oldKey: NO_KEY, newKey: NO_KEY, member: 0, threshold: 0, ...fields },
  );
const change = (fields: Partial<AuthorityChange>, community = {}): Case => [
  body(fields),
  { community: { ...COMMUNITY, ...community } },
];
const afterAdding = (fields: Partial<AuthorityChange>): Case => [
  body(fields, 1),
  { community: COMMUNITY, before: [body(ADD)] },
];

function recoveryAfter(changes: Partial<AuthorityChange>[]) {
  const { rules, genesisNode, genesisState } = createTestChain(COMMUNITY);
  const decrees = changes.map((fields) => signTransaction(rules, body(fields)));
  const { node, execution } = mineBlock(rules, { parent: genesisNode, state: genesisState }, decrees);
  const conflicts = encodeSignal({ kind: 'recovery', checkpoint: node.id });
  return checkHeader(
    rules,
    node,
    mineHeader(rules, node, { author: 10, conflicts, minersRoot: execution.minersRoot }),
  );
}

describeRules('authorities', [
  marketRow('TX_VERSION', [change(ADD)], [change(ADD, { version: 5 })]),
  marketRow(
    'AUTHORITY_FORM',
    [change({ role: 2, threshold: 1 })],
    [change({}), change({ ...ADD, role: 3 }), change({ ...ADD, role: 1 }), change({ ...ADD, threshold: 1 })],
  ),
  marketRow('AUTHORITY_UNKNOWN', [change({ ...ADD, ...REMOVE })], [change({ ...ADD, oldKey: keyOf(11) })]),
  marketRow(
    'AUTHORITY_DUPLICATE',
    [change({ ...ADD, ...REMOVE, member: 0 })],
    [change({ ...ADD, ...REMOVE, member: 1 }), change({ ...ADD, newKey: keyOf(1) })],
  ),
  marketRow(
    'AUTHORITY_COUNT',
    [change(REMOVE, { miners: 11 }), change(REMOVE_ORACLE, { oracles: 4 })],
    [
      change(REMOVE),
      change(REMOVE_ORACLE),
      change({ role: 1, newKey: keyOf(0) }, { oracles: 16 }),
      change({ role: 2, oldKey: regulatorSigner(0).publicKey, threshold: 1 }),
    ],
  ),
  marketRow('AUTHORITY_BUSY', [afterAdding({ role: 1, newKey: keyOf(0) })], [afterAdding(REMOVE)]),
  marketRow(
    'AUTHORITY_THRESHOLD',
    [change({ role: 2, threshold: 4 }, { regulators: 4 })],
    [
      change({ role: 2 }),
      change({ role: 2, threshold: 2 }),
      change({ role: 2, threshold: 5 }, { regulators: 5 }),
    ],
  ),
  { code: 'BLOCK_RECOVERY', accepts: () => [recoveryAfter([ADD])], rejects: () => [recoveryAfter([])] },
]);
