/** The report's section on one negotiation: how much two homes traded, at which price, and why with each other. */

import { DEFAULT_LOCALE } from '../../../chain/protocol/locale.ts';
import { kwhText, priceText, reasonText, timeText, withKwh } from '../../../outputs/reports/format.ts';
import { type ChartData, currencyOf } from '../../../outputs/reports/html/data.ts';
import type { Move, Party, ShownNegotiation } from '../decisions/negotiation.ts';
import { tableHtml } from './elements.ts';
import { paragraphs } from './first-page/html.ts';
import type { NameOf } from './names.ts';

const MOVE_TEXTS: Record<Move['kind'], string> = {
  propose: 'proposes',
  counter: 'counters',
  accept: 'accepts',
  contract: 'signs too',
};

function describeOutcome(shown: ShownNegotiation, data: ChartData, nameOf: NameOf): string {
  const { step, stepStartMs, seller, buyer, energyWh, auction, grid } = shown;
  const withUnit = (price: number): string => `${priceText(price)} ${currencyOf(data)}/kWh`;
  const time = timeText(stepStartMs, data.locale?.timeZone ?? DEFAULT_LOCALE.timeZone).slice(0, 16);

  const sentences = [
    `${nameOf(seller.home)} sold ${withKwh(energyWh)} to ${nameOf(buyer.home)} at ${withUnit(shown.priceMicroEurPerKwh)}, for step ${step} (${time}).`,
    auction === null
      ? 'The auction of that step matched nothing, so it has no price.'
      : `The auction of that step matched ${withKwh(auction.energyWh)} at ${withUnit(auction.priceMicroEurPerKwh)} on average.`,
  ];
  if (grid !== null)
    sentences.push(
      `The grid paid ${priceText(grid.sellMicroEurPerKwh)} and charged ${withUnit(grid.buyMicroEurPerKwh)}.`,
    );

  return sentences.join(' ');
}

function tabulateMoves({ seller, buyer, moves }: ShownNegotiation, data: ChartData, nameOf: NameOf): string {
  const explain = (reason: string): string => reasonText(reason, currencyOf(data));
  const listPlan = ({ home, plan }: Party, action: string): string[][] =>
    plan === null
      ? []
      : [
          [
            nameOf(home),
            action,
            kwhText(plan.energyWh),
            priceText(plan.limitMicroEurPerKwh),
            explain(plan.reason),
          ],
        ];

  const rows = [
    ...listPlan(seller, 'plans to sell, for at least'),
    ...listPlan(buyer, 'plans to buy, for at most'),
    ...moves.map(({ home, kind, energyWh, priceMicroEurPerKwh, reason }) => [
      nameOf(home),
      MOVE_TEXTS[kind],
      kwhText(energyWh),
      priceText(priceMicroEurPerKwh),
      explain(reason ?? 'not shown'),
    ]),
  ];
  if (rows.length === 0) return '';

  const columns = ['home', 'decision', 'kWh', `${currencyOf(data)}/kWh`, 'reason'];
  return tableHtml({ columns, rows });
}

function explainOmissions(party: Party, nameOf: NameOf): string[] {
  const { home, isRecorded, hasOwnTariff, isMasked = hasOwnTariff } = party;
  if (!isRecorded) return [`The offers of ${nameOf(home)} are not in this run's records.`];
  return isMasked ? [`${nameOf(home)} has its own tariff, so its limit and reasons are left out.`] : [];
}

export function negotiationHtml(
  shown: ShownNegotiation | undefined,
  data: ChartData,
  nameOf: NameOf,
): string {
  if (shown === undefined) return '';

  const notes = [shown.seller, shown.buyer].flatMap((party) => explainOmissions(party, nameOf));
  if (shown.moves.length > 0) {
    notes.push(
      `decisions.csv has every decision of the run; the id of this trade begins with ${shown.tradeId.slice(0, 12)}.`,
    );
  }

  return `<section class="whole" id="negotiation"><h2>The largest negotiated trade</h2>
${paragraphs([describeOutcome(shown, data, nameOf)])}
${tabulateMoves(shown, data, nameOf)}
${paragraphs(notes)}</section>`;
}
