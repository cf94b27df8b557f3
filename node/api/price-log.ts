/** Predictions and realised prices of the main chain, out of the receipts of its blocks. */
import type { HeaderNode } from '../consensus/header-chain.ts';
import { type Purchases, realisedPrice } from '../market/prediction/realised.ts';
import { AGGREGATOR, NOBODY } from '../protocol/accounts.ts';
import type { Prediction, PredictionInputs, Receipts } from '../protocol/receipts.ts';
import { valueNanoEur } from '../protocol/units.ts';
import { createLru, type Lru } from '../util/lru.ts';
import type { Queries } from './queries.ts';
import { mainChainFrom } from './receipt-walk.ts';

/** Blocks whose issues are remembered. */
const MAX_BLOCKS = 65_536;

/** What a block said after it had settled a step. */
export interface Issue {
  readonly node: HeaderNode;
  readonly step: number;
  /** Places in the receipts: of the inputs, and of the predictions as [first, end). */
  readonly inputsIndex: number;
  readonly firstPrediction: number;
  readonly endPrediction: number;
  readonly inputs: PredictionInputs;
  readonly community: Prediction;
}

const logs = new WeakMap<Queries, Lru<string, readonly Issue[]>>();

function issuesIn(node: HeaderNode, { predictions, predictionInputs }: Receipts): Issue[] {
  return predictionInputs.map((inputs, inputsIndex) => {
    const isOf = ({ issuedStep }: Prediction) => issuedStep === inputs.issuedStep;
    const firstPrediction = predictions.findIndex(isOf);
    const endPrediction = predictions.findLastIndex(isOf) + 1;
    const community = predictions[firstPrediction]!;
    return { node, step: inputs.issuedStep, inputsIndex, firstPrediction, endPrediction, inputs, community };
  });
}

async function issuesOf(queries: Queries, node: HeaderNode): Promise<readonly Issue[]> {
  const log = logs.get(queries) ?? createLru<string, readonly Issue[]>(MAX_BLOCKS);
  logs.set(queries, log);
  const known = log.get(node.idHex);
  if (known !== undefined) return known;
  const made = issuesIn(node, (await queries.walk.receipts(node)).receipts);
  log.set(node.idHex, made);
  return made;
}

/** The newest issues whose step is at most `to`, newest first, at most `count`, down to step `from`. */
export async function newestIssues(
  queries: Queries,
  { from = 0, to = Number.MAX_SAFE_INTEGER, count }: { from?: number; to?: number; count: number },
): Promise<Issue[]> {
  const found: Issue[] = [];
  const nodes = mainChainFrom(queries.access.core.chain, 1);
  for (let i = nodes.length - 1; i >= 0 && found.length < count; i--) {
    const issues = await issuesOf(queries, nodes[i]!);
    for (let k = issues.length - 1; k >= 0; k--) {
      const issue = issues[k]!;
      if (issue.step < from) return found;
      if (issue.step <= to && found.length < count) found.push(issue);
    }
  }
  return found;
}

/** The prediction of an account out of an issue; null: it was no active member then. */
export async function predictionOf(
  queries: Queries,
  issue: Issue,
  account: number,
): Promise<Prediction | null> {
  if (account === NOBODY) return issue.community;
  const { receipts } = await queries.walk.receipts(issue.node);
  const own = receipts.predictions.slice(issue.firstPrediction, issue.endPrediction);
  return own.find(({ member }) => member === account) ?? null;
}

/** What an account paid per kWh in a settled step; null: it bought nothing. The community: as the chain says. */
export async function realisedOf(queries: Queries, issue: Issue, account: number): Promise<number | null> {
  if (account === NOBODY) return issue.inputs.settled.priceMicroEurPerKwh;
  const sum: Purchases = { energyWh: 0, paidNanoEur: 0n };
  for (const node of await queries.walk.blocksOfStep(issue.step)) {
    const { receipts } = await queries.walk.receipts(node);
    for (const trade of receipts.trades) {
      if (trade.step !== issue.step || trade.buyer !== account || account === AGGREGATOR) continue;
      const { energyWh, priceMicroEurPerKwh, feeNanoEur, penaltyNanoEur, buyerBonusNanoEur } = trade;
      sum.energyWh += energyWh;
      sum.paidNanoEur +=
        valueNanoEur(energyWh, priceMicroEurPerKwh) + feeNanoEur + penaltyNanoEur - buyerBonusNanoEur;
    }
  }
  return realisedPrice(sum);
}
