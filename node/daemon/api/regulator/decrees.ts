/** Proposes, reviews and co-signs decrees. */

import { readAdmission } from '../../../chain/market/rules/joining.ts';
import { checkTransactionVersion } from '../../../chain/market/rules/upgrade.ts';
import { openSteps, orderWindow, stepsPerDay } from '../../../chain/market/windows.ts';
import { bodyRoot, createBody, kindOf, transactionIdHex } from '../../../chain/protocol/codec.ts';
import { type Signer, transactionMessage, verifySignature } from '../../../chain/protocol/signing.ts';
import type { Transaction, TransactionBody, Upgrade } from '../../../chain/protocol/types.ts';
import { rulesOfState, stateVersion } from '../../../chain/protocol/versions.ts';
import { LOCATION_GRID_MICRO_DEG } from '../../../inputs/config/node-config.ts';
import { equalBytes, fromHex } from '../../../platform/util/bytes.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { genesisOf, type NodeAccess, tipState } from '../../access/node-access.ts';
import type { PolicySchedule } from '../../roles/policy/schedule.ts';
import { invalidParams, rejected } from '../../rpc/errors.ts';
import type { Params, Result } from '../../rpc/schema/methods.ts';
import { buildAuthorityChange, tipAuthorities } from '../authorities.ts';
import { applyPolicyChange, policyAt } from '../policy-json.ts';
import { asOf, requireAccount } from '../queries.ts';
import { explainRefusal } from '../writes/refusals.ts';
import type { Write } from '../writes/signing.ts';
import { checkSync, lastOpenStep } from '../writes/windows.ts';
import { formatDecreeDetails } from './decree-details.ts';
import { actionOf, type DecreeFile, decodeDecreeFile, encodeDecreeFile, NO_BASIS } from './decree-file.ts';
import { checkInTurn, findNextSequence, postponeExpiry } from './decree-queue.ts';
import { buildEarliestStep, CANCELLED, LIFTED, summariseDecree } from './decree-summary.ts';
import { buildMembershipBody } from './membership-decrees.ts';
import {
  buildPolicyBodies,
  buildScheduleBefore,
  checkPolicyFile,
  checkPolicyTurn,
  entryOf,
  listOpenPolicies,
} from './policy-decrees.ts';
import { formatPolicyDetails } from './policy-details.ts';
import { buildTariffPayload } from './tariff-proposals.ts';

type Decree = Result<'regulator_propose'>;
type Proposal = Params<'regulator_propose'>['action'];

const NO_EVIDENCE = new Uint8Array(32);

/** A signature and the index of its regulator key. */
interface Vote {
  regulator: number;
  signature: Uint8Array;
}

const byRegulator = (a: Vote, b: Vote): number => a.regulator - b.regulator;

interface OwnKey {
  signer: Signer;
  regulator: number;
}

/** Returns this node's regulator key and its index. Throws REGULATOR_KEY_MISSING, REGULATOR_KEY_UNKNOWN. */
export function requireRegulatorKey(access: NodeAccess): OwnKey {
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
    message: `this node's key ${signer.publicKey.toHex()} is not a regulator key of this community`,
    remedy: 'list the regulator keys: wattmesh regulator policy --json',
  });
}

const bytesOf = (hex: string): Uint8Array => fromHex(hex)!;

function buildUpgradeCancellation(access: NodeAccess): Upgrade {
  const state = tipState(access);
  if (state.schedule().pending.length > 0) return { version: stateVersion(state), fromStep: CANCELLED };

  throw rejected(
    { code: 'UPGRADE_VERSION', message: 'no upgrade is scheduled on the chain' },
    'to withdraw an upgrade file, delete upgrade.json on every miner and restart it',
  );
}

function buildBody(
  access: NodeAccess,
  proposal: Proposal,
  sequence: number,
  schedule: PolicySchedule,
): TransactionBody {
  const place = { step: lastOpenStep(access), account: 0, sequence };
  switch (proposal.kind) {
    case 'admit':
    case 'post':
    case 'updateMember':
    case 'endMembership':
      return buildMembershipBody(access, proposal, place);
    case 'suspend': {
      const { untilStep } = proposal;
      // That step may begin before inclusion, which would turn the suspension into a lift.
      if (untilStep <= place.step) {
        throw invalidParams(`untilStep: the suspension must end after step ${place.step}`);
      }

      const member = requireAccount(access, proposal.member);
      const payload = { member, untilStep, evidence: bytesOf(proposal.evidence) };
      return createBody({ kind: 'suspend', ...place, payload });
    }
    case 'lift': {
      const member = requireAccount(access, proposal.member);
      const payload = { member, untilStep: LIFTED, evidence: NO_EVIDENCE };
      return createBody({ kind: 'suspend', ...place, payload });
    }
    case 'expel': {
      const payload = {
        member: requireAccount(access, proposal.member),
        evidence: bytesOf(proposal.evidence),
      };
      return createBody({ kind: 'expel', ...place, payload });
    }
    case 'rotateKey': {
      const payload = { member: requireAccount(access, proposal.member), key: bytesOf(proposal.key) };
      return createBody({ kind: 'rotateKey', ...place, payload });
    }
    case 'upgrade': {
      const { version, fromStep } = proposal;
      return createBody({ kind: 'upgrade', ...place, payload: { version, fromStep } });
    }
    case 'changeMiner':
    case 'changeOracle':
    case 'changeRegulator':
      return createBody({ kind: 'authority', ...place, payload: buildAuthorityChange(access, proposal) });
    case 'announce': {
      const entries = proposal.entries.map((entry) => ({
        step: entry.step,
        importLevyMicroEurPerKwh: entry.importLevyMicroEurPerKwh ?? 0,
        exportLevyMicroEurPerKwh: entry.exportLevyMicroEurPerKwh ?? 0,
        sharedRewardMicroEurPerKwh: entry.sharedRewardMicroEurPerKwh ?? 0,
      }));
      return createBody({ kind: 'announce', ...place, payload: { entries } });
    }
    case 'cancelUpgrade':
      return createBody({ kind: 'upgrade', ...place, payload: buildUpgradeCancellation(access) });
    case 'tariff':
    case 'calendar':
      return createBody({
        kind: 'policy',
        ...place,
        payload: buildTariffPayload(access, proposal, place.step, schedule),
      });
    case 'policy': {
      const { timeLockSteps } = genesisOf(access).params;
      // Count from the last step in which the decree can be included, so the time lock always holds.
      const fromStep = proposal.fromStep ?? place.step + timeLockSteps;
      const base = policyAt(schedule.current, schedule.entries, fromStep);
      const payload = { policy: applyPolicyChange(access, base, proposal.change), fromStep };
      return createBody({ kind: 'policy', ...place, payload });
    }
  }
}

/** Throws ADMIT_POSITION if the household's registered location is too precise to publish. */
function checkPosition(access: NodeAccess, body: TransactionBody): void {
  const { registration } = readAdmission(body);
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

/** The checks that do not depend on other decrees. Throws the violation with a remedy, or ADMIT_POSITION. */
function checkDecree(access: NodeAccess, body: TransactionBody): void {
  const unsupported = checkTransactionVersion(tipState(access), body);
  if (unsupported !== null) throw explainRefusal(unsupported);
  if (summariseDecree(body).kind === 'admit') checkPosition(access, body);

  if (access.core.clockMs() >= orderWindow(genesisOf(access), body.step).untilMs) {
    throw explainRefusal({
      code: 'TX_WINDOW_CLOSED',
      message: `the transaction expired at the start of step ${body.step}`,
    });
  }
}

const messageOf = (access: NodeAccess, body: TransactionBody): Uint8Array =>
  transactionMessage(access.core.chain.rules.genesisRoot, body);

const scheduleOfFile = (access: NodeAccess, { transactions, earlier }: DecreeFile): PolicySchedule =>
  buildScheduleBefore(access, transactions[0]!.body.sequence, earlier);

const isPolicyFile = (file: DecreeFile): boolean => kindOf(actionOf(file).body) === 'policy';

/**
 * Checks a file's signatures and transactions. Throws COSIGN_SIGNATURE, POLICY_STALE or the code of the rule that a
 * transaction violates.
 */
function checkFile(access: NodeAccess, file: DecreeFile): void {
  const signers = file.transactions.map((transaction) =>
    verifyVotes(access, transaction)
      .map(({ regulator }) => regulator)
      .join(),
  );
  if (new Set(signers).size > 1)
    throw createSignatureError('the transactions of this action have different signers');

  for (const { body } of [...file.transactions].reverse()) checkDecree(access, body);
  checkInTurn(
    access,
    file.transactions.map(({ body }) => body),
  );
  if (isPolicyFile(file)) checkPolicyFile(access, file, scheduleOfFile(access, file));
}

function describeDecree(access: NodeAccess, file: DecreeFile): Decree {
  const { regulators, regulatorThreshold } = tipAuthorities(access);
  const transaction = actionOf(file);
  const { body } = transaction;
  const votes = verifyVotes(access, transaction);
  const missing = Math.max(0, regulatorThreshold - votes.length);
  const isSingleAndSigned = missing === 0 && file.transactions.length === 1;

  return {
    status: missing === 0 ? 'pending' : 'partly-signed',
    id: missing === 0 ? transactionIdHex(transaction) : null,
    action: bodyRoot(body).toHex(),
    ...summariseDecree(body),
    ...buildEarliestStep(access, body),
    step: body.step,
    sequence: body.sequence,
    transaction: encodeDecreeFile(isSingleAndSigned ? { ...file, earlier: [], basis: NO_BASIS } : file),
    signedBy: votes.map(({ regulator }) => regulators[regulator]!.toHex()),
    missing,
    details: isPolicyFile(file)
      ? formatPolicyDetails(
          access,
          scheduleOfFile(access, file),
          file.transactions.map((signed) => entryOf(signed.body)),
        )
      : formatDecreeDetails(genesisOf(access), tipState(access), body),
    expiresAtMs: orderWindow(genesisOf(access), body.step).untilMs,
    asOf: asOf(access),
  };
}

/** Checks and signs a file. The write has transactions to submit only if no signature is missing. */
function sign(access: NodeAccess, { signer, regulator }: OwnKey, given: DecreeFile): Write<Decree> {
  checkSync(access, actionOf(given).body);
  checkFile(access, given);

  const transactions = given.transactions.map((transaction) => {
    const { body } = transaction;
    const others = verifyVotes(access, transaction).filter((vote) => vote.regulator !== regulator);
    const votes = [...others, { regulator, signature: signer.sign(messageOf(access, body)) }].sort(
      byRegulator,
    );
    return { body, signatures: votes.map(({ signature }) => signature) };
  });

  const file = { ...given, transactions };
  const answer = describeDecree(access, file);
  if (answer.missing > 0) return { transactions: [], answer, explain: explainRefusal };

  if (isPolicyFile(file)) checkPolicyTurn(access, file);
  return { transactions, answer, explain: explainRefusal };
}

/** By how many steps to postpone a decree's expiry: a day, or as many as possible for co-signers. */
function chooseLeadSteps(access: NodeAccess, draft: TransactionBody): number {
  const genesis = genesisOf(access);

  // A node that is behind drafts for a step beyond its tip, but the window must be open in a stalled chain's next block.
  const stepsAhead = draft.step - (openSteps(genesis, access.core.clockMs()).end - 1);
  const most = rulesOfState(tipState(access)).decreeLeadSteps - stepsAhead;

  const needsCosigners = tipAuthorities(access).regulatorThreshold > 1;
  return needsCosigners ? most : Math.min(most, Math.ceil(stepsPerDay(genesis)));
}

export function prepareProposal(access: NodeAccess, proposal: Proposal, after?: string): Write<Decree> {
  const own = requireRegulatorKey(access);
  const previous = after === undefined ? undefined : decodeDecreeFile(after);
  const earlier = previous === undefined ? [] : listOpenPolicies(access, previous);
  // The new decree copies from these, so a regulator must have signed them.
  for (const transaction of earlier) {
    if (verifyVotes(access, transaction).length === 0)
      throw createSignatureError('the earlier action is unsigned');
  }

  const sequence = findNextSequence(access, previous && actionOf(previous).body.sequence);
  const schedule = buildScheduleBefore(access, sequence, earlier);
  const draft = buildBody(access, proposal, sequence, schedule);

  const body = postponeExpiry(access, draft, chooseLeadSteps(access, draft));
  const { bodies, basis } =
    kindOf(body) === 'policy'
      ? buildPolicyBodies(access, schedule, body)
      : { bodies: [body], basis: NO_BASIS };
  const transactions = bodies.map((unsigned) => ({ body: unsigned, signatures: [] }));
  return sign(access, own, { transactions, earlier, basis });
}

const createSignatureError = (message: string): WattmeshError =>
  new WattmeshError({
    code: 'COSIGN_SIGNATURE',
    message,
    remedy: "use the other regulator's transaction, complete and unmodified",
  });

/**
 * Verifies a transaction's signatures, and sorts them by regulator index. Throws COSIGN_SIGNATURE for an unknown or
 * duplicate signer.
 */
function verifyVotes(access: NodeAccess, { body, signatures }: Transaction): Vote[] {
  const { verifier } = access.core.chain.rules;
  const message = messageOf(access, body);

  const votes: Vote[] = [];
  for (const [index, signature] of signatures.entries()) {
    const regulator = tipAuthorities(access).regulators.findIndex((publicKey) =>
      verifySignature(verifier, { publicKey, message, signature }),
    );
    if (regulator < 0 || votes.some((vote) => vote.regulator === regulator))
      throw createSignatureError(
        `signature ${index} is ${regulator < 0 ? 'not from a regulator' : 'a duplicate'}`,
      );
    votes.push({ regulator, signature });
  }

  return votes.sort(byRegulator);
}

export function review(access: NodeAccess, hex: string): Decree {
  const file = decodeDecreeFile(hex);
  checkFile(access, file);
  return describeDecree(access, file);
}

export function prepareCosigning(access: NodeAccess, hex: string): Write<Decree> {
  return sign(access, requireRegulatorKey(access), decodeDecreeFile(hex));
}
