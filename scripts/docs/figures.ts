/** `figures.md`: the table of figures, and the released fields that hold a figure under another name. */
import { FIGURES, type FigureKey } from '../../node/chain/accounting/figures.ts';
import { cell, code, page, table } from './markdown.ts';

/** Where a field is, its name, and the figures whose sum it holds. */
const ALIASES: readonly [place: string, field: string, ...figures: FigureKey[]][] = [
  ['summary.json', 'outcome.withUnusedEnergy.savingsNanoEur', 'savingsWithStoresNanoEur'],
  ['summary.json', 'outcome.withUnusedEnergy.membersWorseOff', 'membersWorseOffWithStores'],
  ['summary.json', 'outcome.savingsNanoEur', 'membersSavingsNanoEur'],
  ['summary.json', 'outcome.costNanoEur', 'membersCostNanoEur'],
  ['summary.json', 'savings.total.savingNanoEur', 'membersSavingsNanoEur'],
  ['savings.csv', 'saving_with_stores', 'savingsWithStoresNanoEur'],
  ['savings.csv', 'saving', 'membersSavingsNanoEur'],
  ['savings.csv', 'community_cost', 'membersCostNanoEur'],
  ['members.csv', 'savings_nano_eur', 'membersSavingsNanoEur'],
  ['prosumer_stats.csv', 'saving_nano_eur', 'membersSavingsNanoEur'],
  ['prosumer_stats.csv', 'network_fee_nano_eur', 'feesOnTradesNanoEur'],
  ['prosumer_stats.csv', 'levy_nano_eur', 'leviesNanoEur'],
  ['prosumer_stats.csv', 'penalty_nano_eur', 'penaltiesNanoEur', 'leviesNanoEur'],
  ['prosumer_stats.csv', 'bonus_nano_eur', 'bonusesNanoEur', 'rewardsNanoEur'],
  ['community_getKpis', 'outcome.savingNanoEur', 'meteredSavingNanoEur'],
  ['community_getKpis', 'outcome.standAloneNanoEur', 'meteredStandAloneNanoEur'],
  ['community_getKpis', 'outcome.costNanoEur', 'settledCostNanoEur'],
  ['community_getKpis', 'outcome.membersWorseOff', 'meteredWorseOff'],
  ['community_getKpis', 'feesNanoEur', 'feesOnTradesNanoEur', 'sharingChargesNanoEur'],
  ['community_getKpis', 'penaltiesNanoEur', 'penaltiesNanoEur', 'leviesNanoEur'],
  ['community_getKpis', 'bonusesNanoEur', 'bonusesNanoEur', 'rewardsNanoEur'],
];

export function figuresPage(): string {
  const figures = Object.entries(FIGURES).map(([key, { name, unit, definition }]) => [
    cell(name),
    code(key),
    unit,
    cell(definition),
  ]);
  const aliases = ALIASES.map(([place, field, ...keys]) => [
    code(place),
    code(field),
    keys.map((key) => FIGURES[key].name).join(' plus '),
  ]);

  return page('Figures', [
    'The terminal, the report and the dashboard call a figure by the name below. Its key is its field under `figures` in `summary.json` and in `community_getKpis`, and its row in `kpis.csv` and `compare.csv`. Each has the figures that it can know. In JSON, money is a decimal string. A share is 1 for the whole.',
    table(['Name', 'Key', 'Unit', 'Definition'], figures),
    '## Aliases',
    'These fields hold a figure under another name. A CSV column holds it as the sum of its rows.',
    table(['In', 'Field or column', 'Holds'], aliases),
    "`outcome` means the same in every RPC method. The last two aliases leave out a policy file's rewards and penalties, and `penaltiesNanoEur` also includes the auction's margin under trade reduction. A statement lists those rewards and penalties in the later step in which they were booked. `regulator.metered` in `summary.json` never counts expelled homes. In the files of `export csv`, `saving_nano_eur` holds the metered saving, after a policy file's rewards and penalties.",
  ]);
}
