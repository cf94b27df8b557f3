/** Recomputes stored predictions and checks their receipts against the block headers. */
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { type BundleFailure, findChangedByte } from '../../../chain/market/prediction/bundle.ts';
import { createPredictionCheck } from '../../../chain/market/prediction/verify.ts';
import { computeRoot } from '../../../chain/protocol/batched-roots.ts';
import type { Prediction } from '../../../chain/protocol/receipts.ts';
import { Receipts, type Receipts as ReceiptsValue } from '../../../chain/protocol/receipts.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import type { ChainStore } from './chain-store.ts';

/** A stored prediction or receipt that is unreadable or differs from the consensus result. */
export interface PredictionFailure extends Omit<BundleFailure, 'where'> {
  readonly blockHeight: number;
  readonly blockHash: string;
  readonly check: 'record' | 'receiptsRoot' | 'recomputed';
}

export interface CheckedBlock {
  /** Settled steps whose predictions were recomputed, newest last. */
  readonly steps: number[];
  readonly predictions: number;
  readonly failures: PredictionFailure[];
}

const NOWHERE = { receipt: null, member: null, field: null, byte: null, expected: null, found: null };

/** Reads a block's stored receipts. Returns a failure if they are unreadable, null if they are absent. */
async function stored(
  store: ChainStore,
  node: HeaderNode,
): Promise<{ receipts: ReceiptsValue } | { failure: PredictionFailure } | null> {
  const at = { blockHeight: node.height, blockHash: node.idHex, check: 'record' as const, ...NOWHERE };
  try {
    const receipts = await store.receipts(node.id);
    return receipts === null ? null : { receipts };
  } catch (error) {
    if (!(error instanceof WattmeshError)) throw error;
    return { failure: { ...at, message: error.message } };
  }
}

/** Checks the predictions of one block from the records on disk; null: the block has no receipts there. */
export async function verifyPredictions(
  genesis: Pick<Genesis, 'params' | 'members' | 'policy'>,
  store: ChainStore,
  node: HeaderNode,
): Promise<CheckedBlock | null> {
  const read = await stored(store, node);
  if (read === null) return null;
  if ('failure' in read) return { steps: [], predictions: 0, failures: [read.failure] };
  return checkBlock(genesis, node, read.receipts);
}

/** Like `verifyPredictions`, for receipts that are already loaded. */
export function checkBlock(
  genesis: Pick<Genesis, 'params' | 'members' | 'policy'>,
  node: Pick<HeaderNode, 'height' | 'idHex' | 'signed'>,
  receipts: ReceiptsValue,
): CheckedBlock {
  const at = { blockHeight: node.height, blockHash: node.idHex };
  const failures: PredictionFailure[] = [];
  for (const inputs of receipts.predictionInputs) {
    const { issuedStep } = inputs;
    const importWh = new Map(
      receipts.settlements.flatMap((line) =>
        line.step === issuedStep ? [[line.member, line.importWh]] : [],
      ),
    );

    const check = createPredictionCheck(genesis, { inputs, importWh });
    for (const [index, prediction] of receipts.predictions.entries()) {
      if (!isOf(prediction, receipts, index, issuedStep)) continue;
      const [first] = check(prediction);
      if (first === undefined) continue;

      const { member, field, expected, found } = first;
      failures.push({
        ...at,
        check: 'recomputed',
        receipt: `predictions[${index}]`,
        member,
        field,
        byte: findChangedByte(prediction, first),
        expected: String(expected),
        found: String(found),
        message: `${field} is ${found}, expected ${expected} from the inputs and genesis`,
      });
    }
  }

  const { receiptsRoot } = node.signed.header.body;
  const root = computeRoot(Receipts, receipts);
  if (!equalBytes(root, receiptsRoot)) {
    const message = 'the stored receipts do not match the signed receiptsRoot';
    const roots = { expected: receiptsRoot.toHex(), found: root.toHex() };
    failures.push({ ...at, check: 'receiptsRoot', ...NOWHERE, ...roots, message });
  }

  const steps = receipts.predictionInputs.map(({ issuedStep }) => issuedStep);
  return { steps, predictions: receipts.predictions.length, failures };
}

/** Whether a prediction belongs to a settled step, by its step number or, if that may be altered, its position. */
function isOf(prediction: Prediction, receipts: ReceiptsValue, index: number, step: number): boolean {
  const steps = receipts.predictionInputs.map(({ issuedStep }) => issuedStep);
  if (steps.includes(prediction.issuedStep)) return prediction.issuedStep === step;

  const before = receipts.predictions
    .slice(0, index)
    .findLast(({ issuedStep }) => steps.includes(issuedStep));
  return (before?.issuedStep ?? steps[0]) === step;
}
