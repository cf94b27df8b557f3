/** The headline figures of statements and community totals. */
import { FIGURES } from '../../../chain/accounting/figures.ts';
import type { SharingOutcome } from '../../../daemon/rpc/schema/outcome.ts';
import { withCurrency, withKwh } from '../format.ts';

const costText = (nanoEur: string, currency: string): string =>
  `${withCurrency(nanoEur, currency)}${nanoEur.startsWith('-') ? ' (income)' : ''}`;

/** A member who counts as worse off never shows a loss of zero. */
function formatSaving(nanoEur: string, currency: string): string {
  const amount = withCurrency(nanoEur, currency).replace('-0.0000', 'a loss under 0.0001');
  return nanoEur.startsWith('-') ? `${amount} (worse off than stand-alone)` : amount;
}

/** Name and text of each figure; none before the first settled step. */
export function outcomeFields(outcome: SharingOutcome | undefined, currency: string): [string, string][] {
  if (outcome === undefined || outcome.members === 0) return [];
  const { savingNanoEur, standAloneNanoEur, members, membersWorseOff, estimatedReadings } = outcome;
  const fields: [string, string][] = [];
  if (savingNanoEur === null || standAloneNanoEur === null) {
    fields.push([
      FIGURES.meteredSavingNanoEur.name,
      'unknown: this node lacks an earlier tariff; query an archive node',
    ]);
  } else {
    fields.push(
      [FIGURES.meteredSavingNanoEur.name, formatSaving(savingNanoEur, currency)],
      [
        FIGURES.meteredStandAloneNanoEur.name,
        `${costText(standAloneNanoEur, currency)}, the same metered flows at the grid's prices`,
      ],
    );
  }
  fields.push(
    [
      FIGURES.settledCostNanoEur.name,
      `${costText(outcome.costNanoEur, currency)}, without mining income and deposits`,
    ],
    [FIGURES.sharedWh.name, withKwh(outcome.sharedWh)],
  );
  if (members > 1 && membersWorseOff !== null)
    fields.push([FIGURES.meteredWorseOff.name, `${membersWorseOff} of ${members}`]);
  if (estimatedReadings > 0) {
    fields.push([
      'estimated readings',
      `${estimatedReadings} substituted or catching up: the saving is an estimate`,
    ]);
  }
  return fields;
}
