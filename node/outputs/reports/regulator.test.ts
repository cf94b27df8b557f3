import { expect, it } from 'vitest';
import { noPayments } from '../../chain/accounting/payments.ts';
import { SEED_POLICY } from '../../chain/protocol/presets/seed-policy.ts';
import type { Genesis } from '../../chain/protocol/types.ts';
import { objectiveChanges, regulatorLines, regulatorReportOf } from './regulator.ts';

// Objective numbers: docs/protocol.md.
const [NONE, P2P, RENEWABLES] = [0, 1, 2];
const STEPS = 24;

function headline(first: number, ...later: [fromStep: number, objective: number][]) {
  const genesis = { policy: { ...SEED_POLICY, objective: first } } as Genesis;
  const policies = later.map(([fromStep, objective]) => ({
    fromStep,
    policy: { ...SEED_POLICY, objective },
  }));
  const changes = objectiveChanges(genesis, policies, STEPS);
  const run = { genesis, customPolicy: undefined, changes, payments: noPayments(), effect: null };
  return regulatorLines(regulatorReportOf(run))[0];
}

it('names every objective that was in force during the run', () => {
  expect(headline(P2P, [5, NONE], [9, P2P])).toBe(
    'Regulator: maximise-p2p, then none from step 5, then maximise-p2p from step 9',
  );
  expect(headline(NONE, [23, RENEWABLES])).toBe('Regulator: none, then maximise-renewables from step 23');
});

it('omits policies that keep the objective or begin after the run', () => {
  expect(headline(P2P, [5, P2P], [24, NONE])).toBe('Regulator: maximise-p2p');
  expect(headline(P2P, [5, NONE], [9, NONE])).toBe('Regulator: maximise-p2p, then none from step 5');
});
