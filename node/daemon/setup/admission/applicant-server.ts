/** Answers non-members: public terms, their own registration, and the genesis once they are admitted. */
import type { Core } from '../../../chain/core/node.ts';
import { REGISTRATION_STEPS } from '../../../chain/market/rules/joining.ts';
import type { Violation } from '../../../chain/market/violation.ts';
import { openSteps } from '../../../chain/market/windows.ts';
import { bodyRoot, decode, kindOf, payloadOf } from '../../../chain/protocol/codec.ts';
import { Transaction } from '../../../chain/protocol/types.ts';
import { parseAddress } from '../../../platform/p2p/addresses/addresses.ts';
import type { Membership } from '../../../platform/p2p/interface.ts';
import { KeyProofs, listProvenKeys } from '../../../platform/p2p/membership/credentials.ts';
import { equalBytes, fromHex } from '../../../platform/util/bytes.ts';
import { createMemberFinder } from '../../roles/member/own-member.ts';
import { checkNext } from '../../store/chain/next-block.ts';
import {
  ApplicantRequest,
  type ApplicantStatus,
  decodeMessage,
  encodeMessage,
  MAX_SHARED_SEEDS,
} from './messages.ts';
import { submittedRegistration } from './registration.ts';
import { publicTerms } from './terms.ts';

/** Keeps non-members from crowding members' transactions out of the mempool. */
const MAX_POOLED_REGISTRATIONS = 16;

export interface ApplicantServer extends Pick<Membership, 'genesisRoot' | 'verifier' | 'statusOf'> {
  core: Core;
  isLight: boolean;
  peerId: string;
  /** This node's `p2p.seeds`, which a joining household copies. */
  seeds: readonly string[];
  /** The encoded genesis; null: too large to send. */
  offer: Uint8Array | null;
  submit(transaction: Transaction): Promise<{ violation: Violation | null }>;
}

const refusal = (refused: string): Uint8Array => encodeMessage({ refused });

function readStatus(server: ApplicantServer, keys: readonly Uint8Array[]): ApplicantStatus {
  const { core } = server;
  const { state } = core.chain.execution(core.chain.tip());
  const { first, end } = openSteps(core.chain.rules.genesis, core.clockMs());
  const nextStep = state.market().nextToClear;
  const common = {
    member: keys.flatMap((key) => createMemberFinder(null)(state, key) ?? [])[0] ?? null,
    registration: null,
    registrationUntilStep: null,
    nextStep,
    openStep: end > first ? end - 1 : null,
  };

  const status = server.statusOf(keys);
  if (status !== 'unknown') return { ...common, status: status === 'current' ? 'admitted' : status };

  for (const { id, step, member } of state.registrations()) {
    const registrationUntilStep = step + REGISTRATION_STEPS;
    if (registrationUntilStep > nextStep && keys.some((key) => equalBytes(key, member.key)))
      return { ...common, status: 'registered', registration: id.toHex(), registrationUntilStep };
  }

  const [sent] = keys.flatMap((key) => submittedRegistration(core, key) ?? []);
  if (sent === undefined) return { ...common, status };
  return { ...common, status: 'submitted', registration: bodyRoot(sent).toHex() };
}

/** Accepts only the applicant's own registration: the verdict on any other transaction would reveal state. */
async function register(
  server: ApplicantServer,
  keys: readonly Uint8Array[],
  hex: string,
): Promise<Uint8Array> {
  const { core } = server;
  const transaction = decode(Transaction, fromHex(hex)!);
  if (transaction === null || kindOf(transaction.body) !== 'register')
    return refusal('non-members may only submit a registration');

  const { member } = payloadOf(transaction.body, 'register');
  if (!keys.some((key) => equalBytes(key, member.key))) return refusal('the registration is for another key');

  // Anybody can apply, so applicants must not be able to fill the mempool.
  const pooled = core.mempool.list().filter((entry) => kindOf(entry.transaction.body) === 'register');
  if (pooled.length >= MAX_POOLED_REGISTRATIONS) return refusal('too many registrations await a block');

  const predicted = checkNext(core, transaction.body);
  // The mempool checks windows, which may open before the next block.
  const isAcceptable = predicted === null || predicted.code === 'TX_WINDOW_CLOSED';
  const violation = isAcceptable ? (await server.submit(transaction)).violation : predicted;
  if (violation !== null) return refusal(`${violation.message} (${violation.code})`);

  return encodeMessage(readStatus(server, keys));
}

/** Null: the request is malformed. */
export async function answerApplicant(
  server: ApplicantServer,
  from: string,
  bytes: Uint8Array,
): Promise<Uint8Array | null> {
  if (server.isLight) return refusal('a light node does not serve applicants');
  // An empty request asks for the public terms, which need no signature.
  if (bytes.length === 0) {
    const seeds = server.seeds.filter((seed) => parseAddress(seed) !== null).slice(0, MAX_SHARED_SEEDS);
    return encodeMessage({ ...publicTerms(server.core.chain), seeds });
  }

  const request = decodeMessage(ApplicantRequest, bytes);
  const proofs = request === null ? null : decode(KeyProofs, fromHex(request.proofs)!);
  if (request === null || proofs === null) return null;

  const keys = listProvenKeys(server, proofs, { from, to: server.peerId });
  if (keys.length === 0) return refusal('the request is not signed for this community');

  if (request.type === 'register') return register(server, keys, request.transaction);
  if (request.type === 'status') return encodeMessage(readStatus(server, keys));
  if (server.statusOf(keys) !== 'current') return refusal('the genesis is for members only');
  return server.offer ?? refusal('the genesis is too large to send; copy genesis.json from a member');
}
