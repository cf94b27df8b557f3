/** The payment code and the daily chart as shapes, which the PDF and the HTML page both draw. Units are points. */
import { encode } from 'uqr';
import { centsText } from '../cents.ts';
import { type Invoice, type Issuer, requestedCents } from '../model/invoice.ts';
import type { InvoiceTranslator } from './language.ts';

export interface Drawing {
  readonly width: number;
  readonly height: number;
  readonly title: string;
  readonly areas: readonly { readonly color: string; readonly boxes: readonly Box[] }[];
  readonly labels: readonly Label[];
}
/** `y` is the baseline. */
type Label = { text: string; x: number; y: number; anchor: 'start' | 'middle' | 'end' };
type Box = readonly [x: number, y: number, width: number, height: number];

export const LABEL_SIZE = 7;
export const COLORS = {
  shared: '#1b7352',
  rest: '#c3c9cf',
  rule: '#d5d9dd',
  text: '#1a1a1a',
  muted: '#555555',
};

const QR_SIZE = 104;
/** EPC069-12 allows 70 characters of name and 331 bytes in all; the other fields take under 110. */
const MAX_NAME = { characters: 70, bytes: 210 };

/** The text of an EPC069-12 payment code, version 002, in UTF-8. */
function epcText({ name, iban, bic }: Issuer, invoice: Invoice): string {
  const letters = [...name].slice(0, MAX_NAME.characters);
  while (Buffer.byteLength(letters.join('')) > MAX_NAME.bytes) letters.pop();
  return [
    'BCD',
    '002',
    '1',
    'SCT',
    bic ?? '',
    letters.join(''),
    iban,
    `EUR${centsText(requestedCents(invoice))}`,
    '',
    '',
    invoice.number,
  ].join('\n');
}

export function paymentCode(issuer: Issuer, invoice: Invoice, title: string): Drawing {
  const { data, size } = encode(epcText(issuer, invoice), { ecc: 'M', border: 4 });
  const unit = QR_SIZE / size;
  const boxes = data.flatMap((row, y) =>
    [...row.map(Number).join('').matchAll(/1+/g)].map(
      (run): Box => [run.index * unit, y * unit, run[0].length * unit, unit],
    ),
  );
  const areas = [
    { color: '#ffffff', boxes: [[0, 0, QR_SIZE, QR_SIZE] as const] },
    { color: '#000000', boxes },
  ];
  return { width: QR_SIZE, height: QR_SIZE, title, areas, labels: [] };
}

const CHART = { width: 236, height: 88, left: 26, top: 18, bottom: 76 };

/** The next of 1, 2, 4, 6, 8 or 10 times a power of ten, whose half is a round number too. */
function axisTop(value: number): number {
  const power = 10 ** Math.floor(Math.log10(value));
  return power * ([1, 2, 4, 6, 8].find((factor) => factor * power >= value) ?? 10);
}

/** Stacked bars of `[all, shared]` Wh per day, from day `firstDay` of the month. Some day must have energy. */
export function dailyChart(
  days: readonly (readonly [number, number])[],
  firstDay: number,
  title: string,
  speaker: InvoiceTranslator,
): Drawing {
  const { width, height, left, top, bottom } = CHART;
  const mostWh = axisTop(Math.max(20, ...days.flat()));
  const pitch = (width - left) / Math.max(days.length, 7);
  const yOf = (wh: number) => bottom - ((bottom - top) * wh) / mostWh;
  const bars = (part: 0 | 1) =>
    days.map(
      (day, i): Box => [left + (i + 0.1) * pitch, yOf(day[part]), 0.8 * pitch, bottom - yOf(day[part])],
    );
  const ticks = [0, mostWh / 2, mostWh];
  const legend = { shared: width - 82, rest: width - 30 };
  const dayLabels = days
    .map(
      (_, i): Label => ({
        text: String(firstDay + i),
        x: left + (i + 0.5) * pitch,
        y: height - 3,
        anchor: 'middle',
      }),
    )
    .filter((_, i) => days.length <= 10 || i % 5 === 0);
  return {
    width,
    height,
    title,
    areas: [
      { color: COLORS.rule, boxes: ticks.map((wh): Box => [left, yOf(wh), width - left, 0.4]) },
      { color: COLORS.rest, boxes: [...bars(0), [legend.rest, 3, 6, 6]] },
      { color: COLORS.shared, boxes: [...bars(1), [legend.shared, 3, 6, 6]] },
    ],
    labels: [
      { text: title, x: 0, y: 9, anchor: 'start' },
      { text: speaker.say('shared'), x: legend.shared + 9, y: 9, anchor: 'start' },
      { text: speaker.say('rest'), x: legend.rest + 9, y: 9, anchor: 'start' },
      ...ticks.map(
        (wh): Label => ({ text: speaker.number(wh / 1000), x: left - 3, y: yOf(wh) + 2.5, anchor: 'end' }),
      ),
      ...dayLabels,
    ],
  };
}
