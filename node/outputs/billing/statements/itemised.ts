/** `prosumer statement --month`. */

import { buildStatement } from '../../../chain/accounting/statement.ts';
import type { Statement } from '../../reports/statement/rows.ts';
import { balancesOf, type Caller, readActivity } from '../activity.ts';
import { finalSteps, type Period } from '../period.ts';
import { monthOutcome } from './outcome.ts';

/** The final steps of a month in the form of `prosumer_getStatement`, without its line limit. */
export async function itemisedStatement(client: Caller, period: Period, id: string): Promise<Statement> {
  const steps = finalSteps(period);
  const { fromStep, untilStep } = steps;
  const { accounts, genesisRoot, asOf } = await readActivity(client, {
    ...steps,
    member: id,
    detail: 'lines',
  });
  const { member, laterNanoEur, balanceNanoEur, simulated, lines, readings, totals } = accounts[0]!;
  const { community, genesisHash, timeZone, currency } = period;

  return buildStatement({
    member,
    community,
    genesisHash,
    timeZone,
    currency,
    fromStep,
    toStep: untilStep - 1,
    outcome: monthOutcome(genesisRoot, accounts[0]!, steps).outcome,
    openingNanoEur: fromStep === 0 ? '0' : balancesOf(accounts[0]!).openingNanoEur,
    laterNanoEur,
    balanceNanoEur,
    simulated,
    lines,
    readings,
    totals,
    asOf,
  });
}
