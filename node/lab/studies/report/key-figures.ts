/** The top of a run's report: its period and its measured result, led by the saving. */

import { FIGURES } from '../../../chain/accounting/figures.ts';
import { DEFAULT_LOCALE } from '../../../chain/protocol/locale.ts';
import type { Language } from '../../../inputs/community/file/billing-schema.ts';
import { kwhText, smallAmountText } from '../../../outputs/reports/format.ts';
import type { ChartData } from '../../../outputs/reports/html/data.ts';
import { countStores, type RunResult } from '../../../outputs/reports/run-sentences.ts';
import { escapeMarkup, shareText } from '../../../platform/util/text.ts';

/** German and Italian are model-translated. */
const LABELS = {
  gridImport: { en: FIGURES.gridImportWh.name, de: 'Netzbezug', it: 'prelievo dalla rete' },
  localShare: {
    en: `${FIGURES.meteredLocalShare.name}: imports that came from neighbours`,
    de: 'des Bezugs kamen von Nachbarn',
    it: 'dei prelievi proviene dai vicini',
  },
  failure: {
    en: 'steps in which the policy failed',
    de: 'Schritte, in denen die Regulierung versagte',
    it: 'passi in cui la regolazione è fallita',
  },
  'own-home': {
    en: `${FIGURES.savingsWithStoresNanoEur.name} against the same homes without a community`,
    de: 'Ersparnis gegenüber denselben Haushalten ohne Gemeinschaft',
    it: 'risparmio rispetto alle stesse case senza comunità',
  },
  metered: {
    en: `${FIGURES.meteredSavingNanoEur.name} against the same energy at grid prices`,
    de: 'Ersparnis gegenüber derselben Energie zu Netzpreisen',
    it: 'risparmio rispetto alla stessa energia ai prezzi di rete',
  },
  worseOff: {
    en: FIGURES.membersWorseOffWithStores.name,
    de: 'Mitglieder schlechter gestellt',
    it: 'membri che ci perdono',
  },
};

const LOCALES = { en: 'en-GB', de: 'de-DE', it: 'it-IT' };

function formatPeriod({ steps, stepMs, locale = DEFAULT_LOCALE }: ChartData, language: Language): string {
  const format = new Intl.DateTimeFormat(LOCALES[language], {
    dateStyle: 'medium',
    timeStyle: 'short',
    timeZone: locale.timeZone,
  });
  return `${format.formatRange(steps[0]!.startMs, steps.at(-1)!.startMs + stepMs)} (${locale.timeZone})`;
}

/** Empty for a run without an outcome. */
export function keyFiguresHtml(result: RunResult, data: ChartData, language: Language): string {
  const { outcome, figures, regulator } = result;
  if (!outcome || !figures || data.steps.length === 0) return '';

  const say = (key: keyof typeof LABELS) => LABELS[key][language];
  const card = (value: string, label: string, isBad = false) =>
    `<p><b${isBad ? ' class="loss"' : ''}>${escapeMarkup(language === 'en' ? value : value.replace('.', ','))}</b> ${escapeMarkup(label)}</p>`;
  const { savingsNanoEur, membersWorseOff, members, locale, basis } = countStores(outcome);
  const { gridImportWh, meteredLocalShare } = figures;
  const failure = regulator?.failure;

  const cards = [
    card(`${smallAmountText(savingsNanoEur)} ${locale.currency}`, say(basis), savingsNanoEur.startsWith('-')),
    card(`${membersWorseOff} / ${members}`, say('worseOff')),
    card(shareText(meteredLocalShare), say('localShare')),
    card(`${kwhText(gridImportWh!, { decimals: 1 })} kWh`, say('gridImport')),
    failure ? card(`${failure.steps} / ${failure.ofSteps}`, say('failure'), true) : '',
  ];
  return `<section lang="${language}"><p>${escapeMarkup(formatPeriod(data, language))}</p>
<div class="cards">${cards.join('\n')}</div></section>`;
}
