/** What a regulator orders: proposed and signed here, signed by others where the community wants more than one. */

import { LOCATION_GRID_MICRO_DEG } from '../config/node-config.ts';
import { isAdministrative } from '../market/rules/admin.ts';
import { admissionOf } from '../market/rules/joining.ts';
import { checkTransactionVersion } from '../market/rules/upgrade.ts';
import { orderWindow } from '../market/windows.ts';
import { createBody, decode, encode, kindOf, payloadOf, transactionIdHex } from '../protocol/codec.ts';
import { type Signer, transactionMessage, verifySignature } from '../protocol/signing.ts';
import { Transaction, type TransactionBody, type Upgrade } from '../protocol/types.ts';
import { stateVersion } from '../protocol/versions.ts';
import { invalidParams, rejected } from '../rpc/errors.ts';
import type { Params, Result } from '../rpc/schema/methods.ts';
import type { NodeAccess } from '../services/node-access.ts';
import { genesisOf, tipState } from '../services/node-access.ts';
import { equalBytes, fromHex, toHex } from '../util/bytes.ts';
import { WattmeshError } from '../util/errors.ts';
import { lastOpenStep, refusedAct } from './admin-transactions.ts';
import { authorityChange, tipAuthorities } from './authorities.ts';
import { decreeDetails } from './decree-details.ts';
import { checkAgainstWaiting, nextSequence, withLatestExpiry } from './decree-queue.ts';
import { membershipBody } from './membership-decrees.ts';
import { changedPolicy, policyAt } from './policy-json.ts';
import { accountOf, asOf } from './queries.ts';
import { foresee } from './submit.ts';
import { tariffPayload } from './tariff-proposals.ts';

type Act = Result<'regulator_propose'>;
type Proposal = Params<'regulator_propose'>['action'];

/** `suspend` until this step lifts what there is. */
const LIFTED = 0;
/** `upgrade` from this step cancels the pending one. */
const CANCELLED = 0;
const NO_EVIDENCE = new Uint8Array(32);

/** A signature with the place of its key among the regulators. */
interface Vote {
  regulator: number;
  signature: Uint8Array;
}

/** Throws REGULATOR_KEY_MISSING, REGULATOR_KEY_UNKNOWN. */
export function ownKey(access: NodeAccess): { signer: Signer; regulator: number } {
  const signer = access.regulator;
  if (signer === undefined) {
    throw new WattmeshError({
      code: 'REGULATOR_KEY_MISSING',
      message: `node ${access.config.name} has no regulator key`,
      remedy: 'use a regulator node, or add the key to keys.json as "regulator" and restart',
    });
  }
  const regulator = tipAuthorities(access).regulators.findIndex((key) => equalBytes(key, signer.publicKey));
  if (regulator >= 0) return { signer, regulator };
  throw new WattmeshError({
    code: 'REGULATOR_KEY_UNKNOWN',
    message: `this node's key ${toHex(signer.publicKey)} is not a regulator key of this community`,
    remedy: 'list the regulator keys: wattmesh regulator policy --json',
  });
}

function summaryOf(body: TransactionBody): Pick<Act, 'kind' | 'fromStep'> {
  const kind = kindOf(body);
  if (kind === 'policy') return { kind, fromStep: payloadOf(body, kind).fromStep };
  if (kind === 'upgrade') {
    const { fromStep } = payloadOf(body, kind);
    return fromStep === CANCELLED ? { kind: 'cancelUpgrade', fromStep: null } : { kind, fromStep };
  }
  if (kind === 'admitWithLimit') return { kind: 'admit', fromStep: null };
  const isLift = kind === 'suspend' && payloadOf(body, kind).untilStep === LIFTED;
  return { kind: isLift ? 'lift' : kind, fromStep: null };
}

const bytesOf = (hex: string): Uint8Array => fromHex(hex)!;

function cancellation(access: NodeAccess): Upgrade {
  const state = tipState(access);
  if (state.schedule().pending.length > 0) return { version: stateVersion(state), fromStep: CANCELLED };
  throw rejected(
    { code: 'UPGRADE_VERSION', message: 'no upgrade is scheduled on the chain' },
    'to withdraw an upgrade file, delete upgrade.json on every miner and restart it',
  );
}

function bodyOf(access: NodeAccess, proposal: Proposal, sequence: number): TransactionBody {
  const place = { step: lastOpenStep(access), account: 0, sequence };
  switch (proposal.kind) {
    case 'admit':
    case 'post':
    case 'updateMember':
    case 'endMembership':
      return membershipBody(access, proposal, place);
    case 'suspend': {
      const { untilStep } = proposal;
      // By the time it is in a block that step may have begun, and what was a suspension would lift one.
      if (untilStep <= place.step) {
        throw invalidParams(`untilStep: the suspension must end after step ${place.step}`);
      }
      const member = accountOf(access, proposal.member);
      const payload = { member, untilStep, evidence: bytesOf(proposal.evidence) };
      return createBody({ kind: 'suspend', ...place, payload });
    }
    case 'lift': {
      const member = accountOf(access, proposal.member);
      return createBody({
        kind: 'suspend',
        ...place,
        payload: { member, untilStep: LIFTED, evidence: NO_EVIDENCE },
      });
    }
    case 'expel': {
      const payload = {
        member: accountOf(access, proposal.member),
        evidence: bytesOf(proposal.evidence),
      };
      return createBody({ kind: 'expel', ...place, payload });
    }
    case 'rotateKey': {
      const payload = { member: accountOf(access, proposal.member), key: bytesOf(proposal.key) };
      return createBody({ kind: 'rotateKey', ...place, payload });
    }
    case 'upgrade': {
      const { version, fromStep } = proposal;
      return createBody({ kind: 'upgrade', ...place, payload: { version, fromStep } });
    }
    case 'changeMiner':
    case 'changeOracle':
    case 'changeRegulator':
      return createBody({ kind: 'authority', ...place, payload: authorityChange(access, proposal) });
    case 'cancelUpgrade':
      return createBody({ kind: 'upgrade', ...place, payload: cancellation(access) });
    case 'tariff':
    case 'calendar':
      return createBody({ kind: 'policy', ...place, payload: tariffPayload(access, proposal, place.step) });
    case 'policy': {
      const state = tipState(access);
      const { timeLockSteps } = genesisOf(access).params;
      // Counted from the last step in which the act can still reach a block: early enough in every case.
      const fromStep = proposal.fromStep ?? place.step + timeLockSteps;
      const base = policyAt(state.policy(), state.pendingPolicies(), fromStep);
      const payload = { policy: changedPolicy(access, base, proposal.change), fromStep };
      return createBody({ kind: 'policy', ...place, payload });
    }
  }
}

/** Throws ADMIT_POSITION for a household that says more exactly where it is than others should know. */
function checkPosition(access: NodeAccess, body: TransactionBody): void {
  const { registration } = admissionOf(body);
  const found = tipState(access)
    .registrations()
    .find(({ id }) => equalBytes(id, registration));
  if (found === undefined) return;
  const { latitudeMicroDeg, longitudeMicroDeg } = found.member;
  if ([latitudeMicroDeg, longitudeMicroDeg].every((at) => at % LOCATION_GRID_MICRO_DEG === 0)) return;
  throw new WattmeshError({
    code: 'ADMIT_POSITION',
    message: 'the household registered its exact position, which the member list would make public',
    remedy: 'let the registration expire, then register again with the position in hundredths of a degree',
  });
}

/** What the chain would say of it by its turn. Throws the broken rule with the next command, and ADMIT_POSITION. */
function checkAct(access: NodeAccess, body: TransactionBody): void {
  const unsupported = checkTransactionVersion(tipState(access), body);
  if (unsupported !== null) throw refusedAct(unsupported);
  if (summaryOf(body).kind === 'admit') checkPosition(access, body);
  if (access.core.clockMs() >= orderWindow(genesisOf(access), body.step).untilMs) {
    throw refusedAct({
      code: 'TX_WINDOW_CLOSED',
      message: `the transaction expired at the start of step ${body.step}`,
    });
  }
  checkAgainstWaiting(access, body);
  const refused = foresee(access, body);
  if (refused === null) return;
  const { adminSequence: sequence } = tipState(access).market();
  const inTurn = refused.code === 'ADMIN_SEQUENCE_AHEAD' ? foresee(access, { ...body, sequence }) : refused;
  if (inTurn !== null) throw refusedAct(inTurn);
}

function actOf(access: NodeAccess, body: TransactionBody, votes: readonly Vote[]): Act {
  const { regulators, regulatorThreshold } = tipAuthorities(access);
  const ordered = [...votes].sort((a, b) => a.regulator - b.regulator);
  const transaction = { body, signatures: ordered.map(({ signature }) => signature) };
  const missing = Math.max(0, regulatorThreshold - votes.length);
  return {
    status: missing === 0 ? 'pending' : 'partly-signed',
    id: missing === 0 ? transactionIdHex(transaction) : null,
    ...summaryOf(body),
    step: body.step,
    sequence: body.sequence,
    transaction: toHex(encode(Transaction, transaction)),
    signedBy: ordered.map(({ regulator }) => toHex(regulators[regulator]!)),
    missing,
    details: decreeDetails(genesisOf(access), tipState(access), body),
    expiresAtMs: orderWindow(genesisOf(access), body.step).untilMs,
    asOf: asOf(access),
  };
}

/** Submits the action if it has all its signatures. */
async function finish(access: NodeAccess, body: TransactionBody, votes: readonly Vote[]): Promise<Act> {
  const act = actOf(access, body, votes);
  if (act.missing > 0) return act;
  const { violation } = await access.submit(decodeDecree(act.transaction));
  if (violation !== null) throw refusedAct(violation);
  return act;
}

function voteOf({ signer, regulator }: ReturnType<typeof ownKey>, message: Uint8Array): Vote {
  return { regulator, signature: signer.sign(message) };
}

export async function propose(access: NodeAccess, proposal: Proposal, after?: string): Promise<Act> {
  const own = ownKey(access);
  const previous = after === undefined ? undefined : decodeDecree(after).body.sequence;
  const draft = bodyOf(access, proposal, nextSequence(access, previous));
  const needsCosigners = tipAuthorities(access).regulatorThreshold > 1;
  const body = needsCosigners ? withLatestExpiry(access, draft) : draft;
  checkAct(access, body);
  const message = transactionMessage(access.core.chain.rules.genesisRoot, body);
  return finish(access, body, [voteOf(own, message)]);
}

/** Whose each signature is. Throws COSIGN_SIGNATURE for one that is nobody's or given twice. */
function votesOf(access: NodeAccess, { signatures }: Transaction, message: Uint8Array): Vote[] {
  const { verifier } = access.core.chain.rules;
  const votes: Vote[] = [];
  for (const [index, signature] of signatures.entries()) {
    const regulator = tipAuthorities(access).regulators.findIndex((publicKey) =>
      verifySignature(verifier, { publicKey, message, signature }),
    );
    if (regulator < 0 || votes.some((vote) => vote.regulator === regulator)) {
      throw new WattmeshError({
        code: 'COSIGN_SIGNATURE',
        message: `signature ${index} is ${regulator < 0 ? 'not from a regulator' : 'a duplicate'}`,
        remedy: "use the other regulator's transaction, complete and unmodified",
      });
    }
    votes.push({ regulator, signature });
  }
  return votes;
}

/** Throws TX_MALFORMED, COSIGN_KIND. */
function decodeDecree(hex: string): Transaction {
  const transaction = decode(Transaction, bytesOf(hex));
  if (transaction === null) {
    throw rejected(
      { code: 'TX_MALFORMED', message: 'these bytes are not the canonical SSZ encoding of a transaction' },
      "copy the whole line from the other regulator's output",
    );
  }
  const { body } = transaction;
  if (!isAdministrative(kindOf(body))) {
    throw new WattmeshError({
      code: 'COSIGN_KIND',
      message: `a transaction of kind ${kindOf(body)} needs no regulator`,
      remedy: 'submit it directly with tx_submit',
    });
  }
  return transaction;
}

/** Throws TX_MALFORMED, COSIGN_KIND, COSIGN_SIGNATURE, and the rule that the action breaks. */
function checkedDecree(access: NodeAccess, hex: string) {
  const transaction = decodeDecree(hex);
  const { body } = transaction;
  const message = transactionMessage(access.core.chain.rules.genesisRoot, body);
  const votes = votesOf(access, transaction, message);
  checkAct(access, body);
  return { body, message, votes };
}

export function review(access: NodeAccess, hex: string): Act {
  const { body, votes } = checkedDecree(access, hex);
  return actOf(access, body, votes);
}

export async function cosign(access: NodeAccess, hex: string): Promise<Act> {
  const own = ownKey(access);
  const { body, message, votes } = checkedDecree(access, hex);
  const hasOwn = votes.some(({ regulator }) => regulator === own.regulator);
  return finish(access, body, hasOwn ? votes : [...votes, voteOf(own, message)]);
}
