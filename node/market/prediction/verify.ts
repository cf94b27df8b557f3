/** Makes predictions again from their inputs, the genesis and the settlement lines, and says where they differ. */
import { NOBODY } from '../../protocol/accounts.ts';
import { FACTOR_NAMES, type Prediction, PredictionInputs } from '../../protocol/receipts.ts';
import type { Genesis } from '../../protocol/types.ts';
import { equalBytes } from '../../util/bytes.ts';
import { communityPrediction, householdPrediction } from './community.ts';
import { householdFactors, OWN_FACTOR } from './factors.ts';
import { calendarOf } from './window.ts';

/** A field that another computation gives another value. */
export interface PredictionDifference {
  readonly issuedStep: number;
  /** 2^32 - 1: the community. */
  readonly member: number;
  /** Such as `pricesMicroEurPerKwh[3]`. */
  readonly field: string;
  readonly expected: number | string;
  readonly found: number | string;
}

/** What is known of an issue: its inputs, its predictions, and by member the import of the settled step. */
export interface IssuedPredictions {
  readonly inputs: PredictionInputs;
  readonly predictions: readonly Prediction[];
  readonly importWh: ReadonlyMap<number, number>;
}

const LISTS = ['pricesMicroEurPerKwh', 'confidencesBps', 'factorsBps'] as const;

function compared(expected: Prediction, found: Prediction): PredictionDifference[] {
  const { issuedStep, member } = found;
  const differences: PredictionDifference[] = [];
  const note = (field: string, of: { expected: number; found: number }) => {
    if (of.expected !== of.found) differences.push({ issuedStep, member, field, ...of });
  };
  note('issuedStep', { expected: expected.issuedStep, found: found.issuedStep });
  note('firstTargetStep', { expected: expected.firstTargetStep, found: found.firstTargetStep });
  for (const list of LISTS) {
    const length = Math.max(expected[list].length, found[list].length);
    for (let i = 0; i < length; i++) {
      const name = list === 'factorsBps' ? (FACTOR_NAMES[i] ?? i) : i;
      note(`${list}[${name}]`, { expected: expected[list][i] ?? -1, found: found[list][i] ?? -1 });
    }
  }
  return differences;
}

/**
 * Everything that does not follow: the community's prediction from the inputs, every household's from the community's
 * and its factors, and its factors but its own from its home and its import. The own factor and the household's error
 * live in the state; a household's confidences are compared among each other. Empty: all follows.
 */
export function checkPredictions(
  genesis: Pick<Genesis, 'params' | 'members' | 'policy'>,
  issued: IssuedPredictions,
): PredictionDifference[] {
  const { params, members } = genesis;
  const { inputs, predictions, importWh } = issued;
  const inputsRoot = PredictionInputs.hashTreeRoot(inputs);
  const calendar = calendarOf(params, genesis.policy);
  const community = communityPrediction(inputs, { params: params.prediction, calendar, inputsRoot });
  return predictions.flatMap((found) => {
    const { issuedStep, member } = found;
    const rootDiffers = equalBytes(found.inputsRoot, inputsRoot)
      ? []
      : [{ issuedStep, member, field: 'inputsRoot', expected: 'root of the inputs', found: 'another root' }];
    if (member === NOBODY) return [...rootDiffers, ...compared(community, found)];
    const home = members[member];
    const settledWh = importWh.get(member);
    const factorsBps = found.factorsBps.slice(0, OWN_FACTOR + 1);
    // Who joined later, or whose line is not at hand, is held to the factors that the receipt says.
    if (home !== undefined && settledWh !== undefined) {
      const fixed = householdFactors(params.prediction.factors, home, {
        importWh: settledWh,
        stepNominalMs: params.stepNominalMs,
      });
      factorsBps.splice(0, OWN_FACTOR, ...fixed);
    }
    const errorBps = Math.max(...community.confidencesBps.map((of, i) => of - found.confidencesBps[i]!));
    const expected = householdPrediction(community, inputs.usualShareBps, { member, factorsBps, errorBps });
    return [...rootDiffers, ...compared(expected, found)];
  });
}
