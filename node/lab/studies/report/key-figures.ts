/** The top of a run's report: its period and up to five figures, none of them scaled. */

import { FIGURES } from '../../../chain/accounting/figures.ts';
import { DEFAULT_LOCALE } from '../../../chain/protocol/locale.ts';
import type { Language } from '../../../inputs/community/file/billing-schema.ts';
import { countStores, type RunResult } from '../../../outputs/reports/closing.ts';
import {
  computeLocalShare,
  findOwnChange,
  includeExpelled,
  isEstimate,
} from '../../../outputs/reports/effect.ts';
import { kwhText, smallAmountText } from '../../../outputs/reports/format.ts';
import { type FigureData, sumFlows } from '../../../outputs/reports/html/data.ts';
import { escapeMarkup, shareText } from '../../../platform/util/text.ts';

/** German and Italian are model-translated. */
const LABELS = {
  gridImport: { en: FIGURES.gridImportWh.name, de: 'Netzbezug', it: 'prelievo dalla rete' },
  localShare: {
    en: `${FIGURES.meteredLocalShare.name}: imports that came from neighbours`,
    de: 'des Bezugs kamen von Nachbarn',
    it: 'dei prelievi proviene dai vicini',
  },
  effect: { en: 'through the policy', de: 'durch die Regulierung', it: 'per effetto della regolazione' },
  'grid-import': { en: 'grid import', de: 'Netzbezug', it: 'di prelievo' },
  'local-share': { en: 'local share', de: 'lokaler Anteil', it: 'di quota locale' },
  'traded-energy': {
    en: 'energy traded between members',
    de: 'Handel zwischen Mitgliedern',
    it: 'di scambi tra membri',
  },
  'peak-import': { en: 'peak import', de: 'Spitzenbezug', it: 'di picco di prelievo' },
  'self-consumption': { en: 'self-consumption', de: 'Eigenverbrauch', it: 'di autoconsumo' },
  cost: { en: 'cost', de: 'Kosten', it: 'di costo' },
  failure: {
    en: 'steps in which the policy failed',
    de: 'Schritte, in denen die Regulierung versagte',
    it: 'passi in cui la regolazione è fallita',
  },
  estimate: { en: 'estimate', de: 'Schätzung', it: 'stima' },
  saving: {
    en: `${FIGURES.savingsWithStoresNanoEur.name} against stand-alone`,
    de: 'Ersparnis durch die Gemeinschaft',
    it: 'risparmio grazie alla comunità',
  },
  worseOff: {
    en: FIGURES.membersWorseOffWithStores.name,
    de: 'Mitglieder schlechter gestellt',
    it: 'membri che ci perdono',
  },
};

const LOCALES = { en: 'en-GB', de: 'de-DE', it: 'it-IT' };

function formatPeriod({ steps, stepMs, locale = DEFAULT_LOCALE }: FigureData, language: Language): string {
  const format = new Intl.DateTimeFormat(LOCALES[language], {
    dateStyle: 'medium',
    timeStyle: 'short',
    timeZone: locale.timeZone,
  });
  return `${format.formatRange(steps[0]!.startMs, steps.at(-1)!.startMs + stepMs)} (${locale.timeZone})`;
}

/** Summaries of earlier releases have no `figures`. */
function readGridFigures({ figures, regulator }: RunResult, data: FigureData) {
  if (figures) return figures;

  const flows = includeExpelled(regulator?.metered ?? sumFlows(data), regulator);
  return { gridImportWh: flows.gridImportWh, meteredLocalShare: computeLocalShare(flows) };
}

/** Empty for a run without an outcome. */
export function keyFiguresHtml(result: RunResult, data: FigureData, language: Language): string {
  const { outcome, regulator } = result;
  if (!outcome || data.steps.length === 0) return '';

  const say = (key: keyof typeof LABELS) => LABELS[key][language];
  const card = (value: string, label: string) =>
    `<p><b>${escapeMarkup(language === 'en' ? value : value.replace('.', ','))}</b> ${escapeMarkup(label)}</p>`;
  const { savingsNanoEur, membersWorseOff, members, locale } = countStores(outcome);
  const { gridImportWh, meteredLocalShare } = readGridFigures(result, data);
  const own = regulator && findOwnChange(regulator);
  const estimate = regulator && isEstimate(regulator) ? ` (${say('estimate')})` : '';

  const failure = regulator?.failure;

  const cards = [
    failure ? card(`${failure.steps} / ${failure.ofSteps}`, say('failure')) : '',
    own ? card(own.change, `${say(own.measure)} ${say('effect')}${estimate}`) : '',
    card(`${kwhText(gridImportWh!, { decimals: 1 })} kWh`, say('gridImport')),
    card(shareText(meteredLocalShare), say('localShare')),
    card(`${smallAmountText(savingsNanoEur)} ${locale.currency}`, say('saving')),
    card(`${membersWorseOff} / ${members}`, say('worseOff')),
  ];
  return `<section lang="${language}"><p>${escapeMarkup(formatPeriod(data, language))}</p>
<div class="cards">${cards.join('\n')}</div></section>`;
}
