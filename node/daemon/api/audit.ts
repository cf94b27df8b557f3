/** Handlers of `audit_*`. */

import { calendarMs } from '../../chain/market/windows.ts';
import { genesisOf } from '../access/node-access.ts';
import { notFound } from '../rpc/errors.ts';
import type { HandlersOf, Params, Result } from '../rpc/schema/methods.ts';
import { exportPredictions } from '../store/chain/audit-bundle.ts';
import { verifyPredictions } from '../store/chain/verify-predictions.ts';
import { findResultsDownFrom, listNewestPredictions } from './history/price-log.ts';
import { asOf, isFinal, nameOf, type Queries, requireAccount } from './queries.ts';

const MAX_FAILURES = 20;

async function listPredictions(
  queries: Queries,
  { toStep, limit }: Params<'audit_list'>,
): Promise<Result<'audit_list'>> {
  const { access } = queries;
  const to = toStep ?? Number.MAX_SAFE_INTEGER;
  const issues = await listNewestPredictions(queries, { to, count: limit + 1 });

  return {
    items: issues.slice(0, limit).map((issue) => ({
      issuedStep: issue.step,
      calendarMs: calendarMs(genesisOf(access), issue.step),
      firstTargetStep: issue.community.firstTargetStep,
      priceMicroEurPerKwh: issue.community.pricesMicroEurPerKwh[0]!,
      settledMicroEurPerKwh: issue.inputs.settled.priceMicroEurPerKwh,
      predictions: issue.endPrediction - issue.firstPrediction,
      inputsRoot: issue.community.inputsRoot.toHex(),
      blockHeight: issue.node.height,
      blockHash: issue.node.idHex,
      final: isFinal(access, issue.node),
    })),
    nextToStep: issues[limit]?.step ?? null,
    asOf: asOf(access),
  };
}

/** Verifies backwards from `toStep`, reading receipts from disk and bypassing the caches. */
async function verifyStoredPredictions(
  queries: Queries,
  { fromStep = 0, toStep = Number.MAX_SAFE_INTEGER, steps: most }: Params<'audit_verify'>,
): Promise<Result<'audit_verify'>> {
  const { access } = queries;
  const startedMs = performance.now();
  const genesis = genesisOf(access);

  const checked: number[] = [];
  const failures: Result<'audit_verify'>['failures'] = [];
  let predictions = 0;
  for await (const node of findResultsDownFrom(queries, toStep)) {
    if (checked.length >= most) break;
    const block = await verifyPredictions(genesis, access.store, node);
    if (block === null) continue;

    const wanted = block.steps.filter((step) => step >= fromStep && step <= toStep);
    // The steps of an unreadable record are unknown, so its failures are always reported.
    if (wanted.length === 0 && (block.steps.length > 0 || block.failures.length === 0)) {
      if (block.steps.some((step) => step < fromStep)) break;
      continue;
    }

    checked.push(...wanted);
    predictions += block.predictions;
    for (const failure of block.failures) {
      const { member } = failure;
      failures.push({ ...failure, member: member === null ? null : nameOf(member) });
    }
  }

  return {
    ok: failures.length === 0,
    fromStep: checked.length === 0 ? null : Math.min(...checked),
    toStep: checked.length === 0 ? null : Math.max(...checked),
    steps: checked.length,
    predictions,
    failures: failures.slice(0, MAX_FAILURES),
    durationMs: Math.round(performance.now() - startedMs),
    asOf: asOf(access),
  };
}

async function exportBundle(
  queries: Queries,
  { issuedStep, member }: Params<'audit_export'>,
): Promise<Result<'audit_export'>> {
  const { access, walk } = queries;
  const account = member === undefined ? null : requireAccount(access, member);
  const bounds = issuedStep === undefined ? {} : { from: issuedStep, to: issuedStep };
  const [issue] = await listNewestPredictions(queries, { ...bounds, count: 1 });
  if (issue === undefined) {
    throw notFound(
      'PREDICTION',
      issuedStep === undefined
        ? 'no step has been settled yet'
        : `no prediction was issued after step ${issuedStep}`,
      'audit_list lists the steps with predictions',
    );
  }

  const { genesis, genesisRoot } = access.core.chain.rules;
  const { receipts } = await walk.receipts(issue.node);
  const wanted = { issuedStep: issue.step, member: account };
  const { text, predictions } = exportPredictions(
    { genesis, genesisRoot },
    { node: issue.node, receipts, tip: access.core.chain.tip() },
    wanted,
  )!;
  return { issuedStep: issue.step, predictions, bundle: text, asOf: asOf(access) };
}

export function auditHandlers(queries: Queries): HandlersOf<'audit'> {
  return {
    audit_list: (params) => listPredictions(queries, params),
    audit_verify: (params) => verifyStoredPredictions(queries, params),
    audit_export: (params) => exportBundle(queries, params),
  };
}
