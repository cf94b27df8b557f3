/** Validation of the prediction parameters in a genesis. */
import { MAX_PRICE_ROWS, PREDICTION_STEPS, type PredictionParams } from '../../protocol/prediction-params.ts';
import type { Params } from '../../protocol/types.ts';
import { BPS_ONE } from '../../protocol/units.ts';
import { areValidTables } from './factors.ts';
import { ringLength } from './window.ts';

const MAX_WINDOW_DAYS = 28;
const MAX_LEVEL_STEPS = 96;

/** Returns an error message, or null if the parameters are valid. The step length must divide a day. */
export function checkPredictionParams(
  params: Pick<Params, 'stepNominalMs' | 'prediction' | 'referencePrice'>,
): string | null {
  const { prediction, referencePrice } = params;
  const { windowDays, levelSteps, priorBps, factors } = prediction;
  const shares = [
    prediction.dayDecayBps,
    prediction.otherKindBps,
    priorBps,
    prediction.levelDecayBps,
    prediction.lastDecayBps,
    prediction.shareDecayBps,
    prediction.demandBps,
    prediction.ownBps,
    prediction.errorBps,
    prediction.startErrorBps,
  ];

  if (referencePrice > 1) return `unknown reference price ${referencePrice}`;
  if (windowDays < 1 || windowDays > MAX_WINDOW_DAYS || ringLength(params, windowDays) > MAX_PRICE_ROWS) {
    return `a window of ${windowDays} days and one before it must fit ${MAX_PRICE_ROWS} steps, at most ${MAX_WINDOW_DAYS} days`;
  }

  if (levelSteps < 1 || levelSteps > MAX_LEVEL_STEPS) return `levelSteps ${levelSteps} is not in 1..96`;
  if (priorBps < 1 || shares.some((share) => share > BPS_ONE)) return 'a share is not in 0..10 000';
  return areValidTables(factors) ? null : 'a factor is not in 1000..40 000, or bands do not ascend';
}

/** Initial errors by horizon, before any measurement. */
export function startErrorsBps({ startErrorBps }: Pick<PredictionParams, 'startErrorBps'>): number[] {
  return Array.from({ length: PREDICTION_STEPS }, () => startErrorBps);
}
