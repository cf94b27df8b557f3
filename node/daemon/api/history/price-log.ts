/** Predictions and realised prices of the main chain, read from block receipts. */

import { sumPurchases } from '../../../chain/accounting/purchases.ts';
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { realisedPrice } from '../../../chain/market/prediction/realised.ts';
import { NOBODY } from '../../../chain/protocol/accounts.ts';
import type { Prediction, PredictionInputs, Receipts } from '../../../chain/protocol/receipts.ts';
import { createLru, type Lru } from '../../../platform/util/lru.ts';
import { tipState } from '../../access/node-access.ts';
import { TERMS } from '../../store/chain/index/terms.ts';
import { limitToRun, type Queries } from '../queries.ts';
import { loadBase } from './base.ts';
import { findBlocks, lookUpBlocks } from './branch.ts';
import { findStepBlocks } from './step-blocks.ts';
import { openView } from './view.ts';

/** Number of blocks whose issued predictions are cached. */
const MAX_BLOCKS = 2048;

/** The predictions that a block issued after settling a step. */
export interface IssuedPrediction {
  readonly node: HeaderNode;
  readonly step: number;
  /** Indices into the receipts: the inputs, and the predictions as [first, end). */
  readonly inputsIndex: number;
  readonly firstPrediction: number;
  readonly endPrediction: number;
  readonly inputs: PredictionInputs;
  readonly community: Prediction;
}

const logs = new WeakMap<Queries, Lru<string, readonly IssuedPrediction[]>>();

function extractPredictions(
  node: HeaderNode,
  { predictions, predictionInputs }: Receipts,
): IssuedPrediction[] {
  return predictionInputs.map((inputs, inputsIndex) => {
    const isOf = ({ issuedStep }: Prediction) => issuedStep === inputs.issuedStep;
    const firstPrediction = predictions.findIndex(isOf);
    const endPrediction = predictions.findLastIndex(isOf) + 1;
    const community = predictions[firstPrediction]!;
    return { node, step: inputs.issuedStep, inputsIndex, firstPrediction, endPrediction, inputs, community };
  });
}

async function loadPredictions(queries: Queries, node: HeaderNode): Promise<readonly IssuedPrediction[]> {
  const log = logs.get(queries) ?? createLru<string, readonly IssuedPrediction[]>(MAX_BLOCKS);
  logs.set(queries, log);
  const known = log.get(node.idHex);
  if (known !== undefined) return known;

  const made = extractPredictions(node, (await queries.walk.receipts(node)).receipts);
  log.set(node.idHex, made);
  return made;
}

/** Yields the blocks with receipts, newest first, from the one that settled a step or a later one. */
export async function* findResultsDownFrom(queries: Queries, step: number): AsyncGenerator<HeaderNode> {
  const { access } = queries;
  const { chain } = access.core;
  const tip = chain.tip();

  let to = tip.height;
  if (step < tipState(access).market().nextToSettle) {
    const settled = (await lookUpBlocks(access, TERMS.step(step), tip)).at(-1);
    const view = await openView(queries);
    // The index lacks the steps of an outage.
    to = settled?.height ?? (await view.boundary(Math.max(step + 1, view.base.firstStep))).endHeight;
  }

  yield* findBlocks(access, TERMS.results, { to, order: 'desc' }, tip);
}

/** Up to `count` issued predictions for the steps `from` to `to`, newest first. */
export async function listNewestPredictions(
  queries: Queries,
  asked: { from?: number; to?: number | undefined; count: number },
): Promise<IssuedPrediction[]> {
  const { from = 0, to = limitToRun(queries.access, Number.MAX_SAFE_INTEGER), count } = asked;
  const found: IssuedPrediction[] = [];
  const first = Math.max(from, (await loadBase(queries.access)).firstStep);

  for await (const node of findResultsDownFrom(queries, to)) {
    if (found.length >= count) break;
    const issues = await loadPredictions(queries, node);
    for (let k = issues.length - 1; k >= 0; k--) {
      const issue = issues[k]!;
      if (issue.step < first) return found;
      if (issue.step <= to && found.length < count) found.push(issue);
    }
  }

  return found;
}

/** An account's prediction in an `IssuedPrediction`; null if it was not an active member then. */
export async function readPrediction(
  queries: Queries,
  issue: IssuedPrediction,
  account: number,
): Promise<Prediction | null> {
  if (account === NOBODY) return issue.community;
  const { receipts } = await queries.walk.receipts(issue.node);
  const own = receipts.predictions.slice(issue.firstPrediction, issue.endPrediction);
  return own.find(({ member }) => member === account) ?? null;
}

/**
 * Price per kWh that an account paid in a settled step; null without purchases. For the community, the recorded price.
 */
export async function readRealisedPrice(
  queries: Queries,
  issue: IssuedPrediction,
  account: number,
): Promise<number | null> {
  if (account === NOBODY) return issue.inputs.settled.priceMicroEurPerKwh;

  const blocks = await Promise.all((await findStepBlocks(queries, issue.step)).map(queries.walk.receipts));
  return realisedPrice(
    sumPurchases(
      blocks.map(({ receipts }) => receipts),
      issue.step,
      account,
    ),
  );
}
