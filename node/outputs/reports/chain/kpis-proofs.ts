/** Verifies proofs from a finished chain offline, both intact and corrupted. */

import { checkProofText, type ProofRules, proofBytes } from '../../../chain/protocol/proof-check.ts';
import { type ProofFile, proofFileFromText } from '../../../chain/protocol/proof-file.ts';
import type { RpcCall } from '../../../daemon/rpc/client-pool.ts';
import { proofTextOf } from '../../../daemon/rpc/proof-text.ts';
import type { ParamsInput } from '../../../daemon/rpc/schema/methods.ts';
import type { AuditOutcome } from '../../../home/analytics/kpi/quality-kpis.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { assert } from '../../../platform/util/errors.ts';
import { nearestRankQuantile } from '../../../platform/util/statistics.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { proofRules } from '../../proofs/verify.ts';
import { type Check, checkThat, concludeCheck } from './check.ts';
import type { ChainData } from './collect.ts';

/** Number of evenly spaced characters corrupted in each proof, one at a time. */
const CHANGES = 32;
const NODE_BYTES = 32;
/** Number of timed verifications; miners on the same machine may interrupt some of them. */
const TIMED = 9;

/** Result of a proof audit: the number of proofs, and how many are valid. */
export type ProofAudit = AuditOutcome & { readonly proofs: number; readonly sound: number };

/** Replaces the character at `at`; a hex digit becomes the next one. */
function changedAt(text: string, at: number): string {
  const digit = Number.parseInt(text[at]!, 16);
  const other = Number.isNaN(digit) ? '?' : ((digit + 1) % 16).toString(16);
  return text.slice(0, at) + other + text.slice(at + 1);
}

/** Size without headers: the proofs, the authors' keys with their Merkle branches, and the genesis root. */
function bytesBeyondHeaders({ proofs, miners, genesisRoot }: ProofFile): number {
  const keys = miners.map(({ encoded, branch }) => encoded.length + NODE_BYTES * branch.length);
  return [...proofs.map(proofBytes), ...keys].reduce((sum, bytes) => sum + bytes, genesisRoot.length);
}

/** Median verification time in ms. */
function checkMsOf(text: string, rules: ProofRules, nowMs: () => number): number {
  const times = Array.from({ length: TIMED }, () => {
    const startedMs = nowMs();
    checkProofText(text, rules);
    return nowMs() - startedMs;
  });
  return nearestRankQuantile(times, 0.5);
}

/** `nowMs` is null under virtual time, where verification is not timed. */
function auditProofText(text: string, rules: ProofRules, nowMs: (() => number) | null): ProofAudit {
  const { ok } = checkProofText(text, rules);
  const checkMs = nowMs === null ? null : checkMsOf(text, rules, nowMs);
  const places = Array.from({ length: CHANGES }, (_, i) => Math.floor(((i + 0.5) * text.length) / CHANGES));
  const detected = places.filter((at) => !checkProofText(changedAt(text, at), rules).ok).length;
  const file = proofFileFromText(text);
  assert(!('ok' in file), 'the text was made from a file of proofs');
  const outcome = { planted: CHANGES, detected, proofBytes: bytesBeyondHeaders(file), checkMs };
  return { proofs: 1, sound: ok ? 1 : 0, ...outcome };
}

/**
 * Requests proofs of the newest trade and of a member's balance, and verifies them as `wattmesh proof verify` does.
 * Null if the chain has neither.
 */
export async function auditProofs(
  call: RpcCall,
  { trades, prosumers }: Pick<ChainData, 'trades' | 'prosumers'>,
  nowMs: (() => number) | null,
): Promise<ProofAudit | null> {
  await installHasher();
  const rules = proofRules();
  const trade = trades.at(-1);
  const member = prosumers[0];
  const asked: ParamsInput<'chain_getProof'>[] = [
    ...(trade === undefined ? [] : [{ tradeId: trade.id }]),
    ...(member === undefined ? [] : [{ balance: { account: member.id } }]),
  ];
  const audits: ProofAudit[] = [];
  for (const subject of asked) {
    // The KPIs measure the proof of inclusion; the size of a proof of finality depends on who mined when.
    const row = await call('chain_getProof', { ...subject, finality: false });
    audits.push(auditProofText(proofTextOf([row]), rules, nowMs));
  }
  if (audits.length === 0) return null;
  const sum = (of: (audit: ProofAudit) => number) => sumBy(audits, of);
  return {
    proofs: audits.length,
    sound: sum(({ sound }) => sound),
    planted: sum(({ planted }) => planted),
    detected: sum(({ detected }) => detected),
    proofBytes: Math.max(...audits.map((audit) => audit.proofBytes)),
    checkMs: nowMs === null ? null : Math.max(...audits.map(({ checkMs }) => checkMs!)),
  };
}

export function proofCheck(audit: ProofAudit | null): Check {
  const name = 'proofs hold without a node, changed ones do not';
  if (audit === null) return concludeCheck(name, { unread: 'no proof could be requested' });

  const { proofs, sound, planted, detected } = audit;
  const detail = `${sound} of ${proofs} valid; ${detected} of ${planted} modifications detected`;
  return checkThat(name, sound === proofs && detected === planted, detail);
}
