/** Recomputes predictions from their inputs, the genesis and the settlement lines, and reports differences. */

import { equalBytes } from '../../../platform/util/bytes.ts';
import { NOBODY } from '../../protocol/accounts.ts';
import { computeRoot } from '../../protocol/batched-roots.ts';
import { FACTOR_NAMES, type Prediction, PredictionInputs } from '../../protocol/receipts.ts';
import type { Genesis } from '../../protocol/types.ts';
import { predictCommunity, predictHousehold } from './community.ts';
import { lookUpHouseholdFactors, OWN_FACTOR } from './factors.ts';
import { calendarOf } from './window.ts';

/** A field whose recomputed value differs. */
export interface PredictionDifference {
  readonly issuedStep: number;
  /** 2^32 - 1: the community. */
  readonly member: number;
  /** Such as `pricesMicroEurPerKwh[3]`. */
  readonly field: string;
  readonly expected: number | string;
  readonly found: number | string;
}

/** The predictions issued for one step, their inputs, and each member's import in the settled step. */
export interface IssuedPredictions {
  readonly inputs: PredictionInputs;
  readonly predictions: readonly Prediction[];
  readonly importWh: ReadonlyMap<number, number>;
}

const LISTS = ['pricesMicroEurPerKwh', 'confidencesBps', 'factorsBps'] as const;

function comparePredictions(expected: Prediction, found: Prediction): PredictionDifference[] {
  const { issuedStep, member } = found;
  const differences: PredictionDifference[] = [];
  const note = (field: string, of: { expected: number; found: number }) => {
    if (of.expected !== of.found) differences.push({ issuedStep, member, field, ...of });
  };

  note('issuedStep', { expected: expected.issuedStep, found: found.issuedStep });
  note('firstTargetStep', { expected: expected.firstTargetStep, found: found.firstTargetStep });
  for (const list of LISTS) {
    const wanted = expected[list];
    const given = found[list];
    for (let i = 0; i < Math.max(wanted.length, given.length); i++) {
      if (wanted[i] === given[i]) continue;
      const name = list === 'factorsBps' ? (FACTOR_NAMES[i] ?? i) : i;
      note(`${list}[${name}]`, { expected: wanted[i] ?? -1, found: given[i] ?? -1 });
    }
  }

  return differences;
}

/**
 * Recomputes the community's prediction from the inputs, each household's from the community's and its factors, and
 * those factors (except its own factor) from its home and import. The own factor and the household's error are in the
 * state, so a household's confidences are only checked against each other. Returns the differences; empty if none.
 */
export function checkPredictions(
  genesis: Pick<Genesis, 'params' | 'members' | 'policy'>,
  issued: IssuedPredictions,
): PredictionDifference[] {
  return issued.predictions.flatMap(createPredictionCheck(genesis, issued));
}

/** Recomputes the community's prediction once, and returns `checkPredictions` for one prediction of its step. */
export function createPredictionCheck(
  genesis: Pick<Genesis, 'params' | 'members' | 'policy'>,
  { inputs, importWh }: Omit<IssuedPredictions, 'predictions'>,
): (found: Prediction) => PredictionDifference[] {
  const { params, members } = genesis;
  const inputsRoot = computeRoot(PredictionInputs, inputs);
  const calendar = calendarOf(params, genesis.policy);
  const community = predictCommunity(inputs, { params: params.prediction, calendar, inputsRoot });

  return (found) => {
    const { issuedStep, member } = found;
    const rootDiffers = equalBytes(found.inputsRoot, inputsRoot)
      ? []
      : [{ issuedStep, member, field: 'inputsRoot', expected: 'root of the inputs', found: 'another root' }];
    if (member === NOBODY) return [...rootDiffers, ...comparePredictions(community, found)];

    const home = members[member];
    const settledWh = importWh.get(member);
    const factorsBps = found.factorsBps.slice(0, OWN_FACTOR + 1);
    // For a member that joined after genesis or has no settlement line here, use the factors in the receipt.
    if (home !== undefined && settledWh !== undefined) {
      const fixed = lookUpHouseholdFactors(params.prediction.factors, home, {
        importWh: settledWh,
        stepNominalMs: params.stepNominalMs,
      });
      factorsBps.splice(0, OWN_FACTOR, ...fixed);
    }

    const errorBps = community.confidencesBps.reduce(
      (most, of, i) => Math.max(most, of - found.confidencesBps[i]!),
      -Infinity,
    );
    const expected = predictHousehold(community, inputs.usualShareBps, { member, factorsBps, errorBps });
    return [...rootDiffers, ...comparePredictions(expected, found)];
  };
}
