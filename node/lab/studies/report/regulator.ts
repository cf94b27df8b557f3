/** The report's sections on the regulator: its effect, payments and sanctions. */

import { DEFAULT_LOCALE } from '../../../chain/protocol/locale.ts';
import { needsMoreSeeds, tabulateEffect } from '../../../outputs/reports/effect.ts';
import type { ChartData } from '../../../outputs/reports/html/data.ts';
import {
  detailRegulator,
  explainRegulator,
  type RegulatorReport,
  summariseRegulator,
} from '../../../outputs/reports/regulator.ts';
import { tabulateSanctions } from '../../../outputs/reports/sanctions.ts';
import { localTimeAt } from '../../../platform/time/local-time.ts';
import { escapeMarkup } from '../../../platform/util/text.ts';
import { drawPolicyEffect } from '../objectives/chart.ts';
import { notesHtml, type Show, tableHtml } from './elements.ts';
import { paragraphs } from './first-page/html.ts';
import type { NameOf } from './names.ts';

const MORE_SEEDS =
  'One run is one sample, and even a policy that pays nothing moves these figures a little. To compare several seeds, use "wattmesh simulate objectives", or "wattmesh simulate compare" for a policy file.';

export function regulatorHtml(
  regulator: RegulatorReport | undefined,
  { steps, locale = DEFAULT_LOCALE }: ChartData,
  show: Show,
): string {
  if (regulator === undefined) return '';

  const result = summariseRegulator(regulator);
  const notes = [
    ...(needsMoreSeeds(regulator) ? [MORE_SEEDS] : []),
    ...explainRegulator(regulator),
    ...detailRegulator(regulator),
  ];
  if (result.length + notes.length === 0) return '';

  const table = tabulateEffect(regulator);
  const firstHour = steps[0] && localTimeAt(steps[0].startMs, locale.timeZone).hour;
  return `<section class="whole"><h2>Regulator: ${escapeMarkup(regulator.policy)}</h2>
${paragraphs(result)}
${table ? tableHtml(table) : ''}
${notesHtml('Payments and notes', notes)}</section>
${show(drawPolicyEffect(regulator, locale.timeZone, firstHour))}`;
}

/** A long run can have thousands. */
const MAX_LISTED_SANCTIONS = 500;

const OPEN_STEPS =
  "A policy file's suspension first covers the steps that were already open for orders, in which earlier contracts stand. The steps that the policy asked for follow, without any trade between homes.";

export function sanctionsHtml(regulator: RegulatorReport | undefined, nameOf: NameOf): string {
  if (regulator?.sanctions === undefined) return '';

  const { items, steps } = regulator.sanctions;
  const table = tabulateSanctions(items.slice(0, MAX_LISTED_SANCTIONS), steps, nameOf);
  const more =
    items.length > MAX_LISTED_SANCTIONS
      ? [`These are the first ${MAX_LISTED_SANCTIONS}; summary.json has all.`]
      : [];
  const length = regulator.suspendedTrade && regulator.suspensionDelay?.isDecreed ? [OPEN_STEPS] : [];
  return `<h2>Sanctions</h2>\n${tableHtml(table)}\n${paragraphs([...more, ...length])}`;
}
