/** An invoice as an A4 PDF. The recipient sits behind the window of a DL envelope. Units are points. */
import { buffer } from 'node:stream/consumers';
import PDFDocument from 'pdfkit';
import type { Field } from './context.ts';
import { COLORS, type Drawing, LABEL_SIZE } from './drawings.ts';
import { invoiceFonts, printable } from './fonts.ts';
import type { InvoiceView, TableRow } from './view.ts';

type Doc = PDFKit.PDFDocument;

interface Style {
  readonly size?: number;
  readonly isBold?: boolean | undefined;
  readonly color?: string;
  readonly anchor?: 'start' | 'middle' | 'end';
}

const LEFT = 56;
const RIGHT = 545;
const TOP = 42;
const BOTTOM = 796;
const WIDTH = RIGHT - LEFT;
const HALF = 236;
const SECOND_COLUMN = RIGHT - HALF;
const ADDRESS_TOP = 136;
const TEXT_SIZE = 8.5;
const SMALL: Style = { size: 7, color: COLORS.muted };
/** Minimum widths of the table's number columns, with the gap on their left. */
const COLUMN_WIDTHS = [58, 54, 56, 36, 50, 63];
const COLUMN_GAP = 6;

const styled = (doc: Doc, { size = TEXT_SIZE, isBold, color = COLORS.text }: Style): Doc =>
  doc.font(isBold ? 'bold' : 'regular', size).fillColor(color);

/** One line, anchored at `x`. */
function put(doc: Doc, text: string, x: number, y: number, style: Style = {}): void {
  if (text === '') return;
  const shown = printable(text);
  const shift = { start: 0, middle: 0.5, end: 1 }[style.anchor ?? 'start'];
  styled(doc, style).text(shown, x - shift * doc.widthOfString(shown), y, { lineBreak: false });
}

/** Wrapped text. Returns the `y` below it. */
function wrap(doc: Doc, text: string, x: number, y: number, width: number, style: Style = {}): number {
  if (text === '') return y;
  return styled(doc, style).text(printable(text), x, y, { width, lineGap: 1 }).y;
}

function heightOf(doc: Doc, text: string, width: number, { size = TEXT_SIZE, isBold }: Style = {}): number {
  return doc.font(isBold ? 'bold' : 'regular', size).heightOfString(printable(text), { width, lineGap: 1 });
}

/** Where a block of this height starts: at `y`, or on a new page. */
function place(doc: Doc, y: number, height: number): number {
  if (y + height <= BOTTOM) return y;
  doc.addPage();
  return TOP;
}

function paragraph(doc: Doc, text: string, y: number, style: Style = {}): number {
  return wrap(doc, text, LEFT, place(doc, y, heightOf(doc, text, WIDTH, style)), WIDTH, style) + 3;
}

function draw(doc: Doc, { areas, labels }: Drawing, x: number, y: number): void {
  doc.save().translate(x, y);
  for (const { color, boxes } of areas) {
    for (const box of boxes) doc.rect(...box);
    doc.fill(color);
  }
  doc.restore();
  for (const { text, anchor, ...at } of labels)
    put(doc, text, x + at.x, y + at.y - 0.93 * LABEL_SIZE, { ...SMALL, size: LABEL_SIZE, anchor });
}

function namedValues(doc: Doc, fields: readonly Field[], x: number, top: number, width: number): number {
  const nameWidth = 68;
  return fields.reduce((y, { name, value }) => {
    put(doc, name, x, y, { color: COLORS.muted });
    return wrap(doc, value, x + nameWidth, y, width - nameWidth) + 1;
  }, top);
}

function letterhead(doc: Doc, { issuer, recipient, facts }: InvoiceView): number {
  const lines = (texts: readonly string[], top: number, width: number, first: Style, other: Style) =>
    texts.reduce((y, text, i) => wrap(doc, text, LEFT, y, width, i === 0 ? first : other), top);
  const nameStyle = { size: 13, isBold: true, color: COLORS.shared };
  const below = lines(issuer, TOP, WIDTH, nameStyle, { color: COLORS.muted });
  const top = Math.max(ADDRESS_TOP, below + 16);
  return Math.max(
    lines(recipient, top, 215, { size: 10, isBold: true }, { size: 10 }),
    namedValues(doc, facts, 285, top, RIGHT - 285),
    top + 62,
  );
}

/** Right edges of the item column and the number columns. Long numbers take their room from the item column. */
function columnEnds(doc: Doc, rows: readonly TableRow[]): number[] {
  const ends = [RIGHT];
  for (const [i, least] of [...COLUMN_WIDTHS.entries()].reverse()) {
    const widths = rows.map(
      ({ cells, isBold }) =>
        styled(doc, { isBold }).widthOfString(printable(cells[i + 1] ?? '')) + COLUMN_GAP,
    );
    ends.unshift(ends[0]! - Math.max(least, ...widths));
  }
  return ends;
}

function tableRow(
  doc: Doc,
  ends: readonly number[],
  { cells: [text = '', ...amounts], note = '', isBold }: TableRow,
  top: number,
  style: Style,
): number {
  const filled = amounts.findIndex((amount) => amount !== '');
  const width = ends[Math.max(0, filled)]! - LEFT;
  const y = place(doc, top, 40) + 3;
  for (const [i, amount] of amounts.entries())
    put(doc, amount, ends[i + 1]!, y, { ...style, isBold, anchor: 'end' });
  const bottom =
    wrap(doc, note, LEFT, wrap(doc, text, LEFT, y, width, { ...style, isBold }), width, SMALL) + 2;
  doc.rect(LEFT, bottom, WIDTH, 0.5).fill(isBold ? COLORS.text : COLORS.rule);
  return bottom;
}

function dueBox(doc: Doc, { headline, text, fields, code }: InvoiceView['due'], below: number): number {
  const padding = 10;
  const width = WIDTH - 2 * padding - (code ? code.width + padding : 0);
  const lines = [text, ...fields.map(({ value }) => value)];
  const textHeight = lines.reduce((sum, line) => sum + heightOf(doc, line, width - 68) + 1, 0);
  const top = place(doc, below, Math.max(textHeight + 45, code ? code.height + 16 : 0));
  let y = wrap(doc, headline, LEFT + padding, top + padding, width, { size: 13, isBold: true });
  y = wrap(doc, text, LEFT + padding, y + 3, width);
  y = namedValues(doc, fields, LEFT + padding, y + (fields.length > 0 ? 5 : 0), width) + padding - 3;
  if (code) {
    const x = RIGHT - padding - code.width;
    draw(doc, code, x, top + 2);
    put(doc, code.title, x + code.width / 2, top + code.height + 2, { ...SMALL, anchor: 'middle' });
    y = Math.max(y, top + code.height + 16);
  }
  doc
    .lineWidth(1.2)
    .rect(LEFT, top, WIDTH, y - top)
    .stroke(COLORS.shared);
  return y;
}

function panels(doc: Doc, view: InvoiceView, below: number): number {
  const pitch = 12;
  const height = 16 + pitch * Math.max(0, ...view.panels.map(({ fields }) => fields.length));
  const top = place(doc, below, height);
  for (const [column, { title, fields }] of view.panels.entries()) {
    const x = column === 0 ? LEFT : SECOND_COLUMN;
    put(doc, title, x, top, { size: 10, isBold: true, color: COLORS.shared });
    for (const [i, { name, value, isBold }] of fields.entries()) {
      put(doc, name, x, top + 16 + i * pitch, { size: 8, isBold });
      put(doc, value, x + HALF, top + 16 + i * pitch, { size: 8, isBold, anchor: 'end' });
    }
  }
  return top + height;
}

function charts(doc: Doc, drawings: readonly Drawing[], below: number): number {
  const height = drawings[0]?.height ?? 0;
  const top = place(doc, below, height);
  for (const [column, chart] of drawings.entries())
    draw(doc, chart, column === 0 ? LEFT : SECOND_COLUMN, top);
  return top + height;
}

function numberPages(doc: Doc, { title, speaker }: InvoiceView): void {
  const pages = doc.bufferedPageRange().count;
  for (let page = 1; page <= pages; page++) {
    doc.switchToPage(page - 1);
    const footer = `${title} · ${speaker.say('page', { page, pages })}`;
    put(doc, footer, RIGHT, BOTTOM + 12, { ...SMALL, anchor: 'end' });
  }
}

/** The same view and time give the same bytes. */
export function invoicePdf(view: InvoiceView, createdAtMs: number): Promise<Buffer> {
  // pdfkit also accepts parsed fonts, although its type declarations omit them.
  const { regular, bold } = invoiceFonts() as unknown as Record<'regular' | 'bold', string>;
  const doc = new PDFDocument({
    size: 'A4',
    margins: { top: TOP, left: LEFT, right: 0, bottom: 36 },
    font: regular,
    bufferPages: true,
    lang: view.language,
    info: {
      Title: view.title,
      Author: view.issuer[0]!,
      Creator: 'Wattmesh',
      CreationDate: new Date(createdAtMs),
    },
  });
  doc.registerFont('regular', regular).registerFont('bold', bold);
  let y = paragraph(doc, view.title, letterhead(doc, view) + 12, { size: 15, isBold: true });
  for (const notice of view.notices) y = paragraph(doc, notice, y);
  const ends = columnEnds(doc, view.rows);
  y = tableRow(doc, ends, { cells: view.head }, y + 2, { size: 7.5, color: COLORS.muted });
  for (const row of view.rows) y = tableRow(doc, ends, row, y, {});
  y = paragraph(doc, view.tableNote, y + 4, SMALL);
  y = dueBox(doc, view.due, y + 6);
  y = panels(doc, view, y + 12);
  y = charts(doc, view.charts, y + 4) + 6;
  for (const note of view.notes) y = paragraph(doc, note, y, SMALL);
  numberPages(doc, view);
  doc.end();
  return buffer(doc);
}
