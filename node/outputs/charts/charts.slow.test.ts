import { XMLParser, XMLValidator } from 'fast-xml-parser';
import { describe, expect, it } from 'vitest';
import type { Axis, ChartSpec, XyChart } from './spec.ts';
import { renderSvg } from './svg.ts';
import { chartTable } from './text.ts';

/** Texts of the rendered SVG from left to right, without the default title. */
function texts(chart: ChartSpec, title = 'title'): string[] {
  const svg = renderSvg('test', title, chart);
  expect(XMLValidator.validate(svg)).toBe(true);
  const parser = new XMLParser({ parseTagValue: false, ignoreAttributes: false });
  const nodes: Record<string, string>[] = parser.parse(svg).svg.text;
  const left = (node: Record<string, string>) => Number(node['@_transform']?.match(/[\d.]+/) ?? 0);
  return nodes
    .sort((a, b) => left(a) - left(b))
    .map((node) => node['#text']!)
    .filter((text) => text !== 'title');
}

function line(x: Axis, xs: number[]): XyChart {
  const series = [{ name: 'load', colour: 'red', points: xs.map((at, i) => ({ x: at, y: 700 + 100 * i })) }];
  return { kind: 'xy', x, y: { name: 'Wh' }, series };
}

describe('charts', () => {
  it('label ticks in the displayed unit, and never between whole steps', () => {
    expect(texts(line({ name: 'ct', divisor: 10_000 }, [100_000, 110_000])).join(' ')).toContain(
      '10 10.2 10.4',
    );
    expect(texts(line({ name: 'step', integer: true }, [0, 1])).filter((text) => Number(text) < 2)).toEqual([
      '0',
      '1',
    ]);
  });

  it.each([
    ['summer', '2025-08-15T07:00Z', 24, '20:00 Sat 16 04:00'],
    ['winter', '2025-01-15T07:20Z', 3, '08:20 08:40 09:00 09:20'],
    ['the repeated hour', '2025-10-25T23:00Z', 3, '02:00 02:20 02:40 02:00 02:20 02:40 03:00'],
  ])('label time in the given zone in %s', (_season, start, hours, labels) => {
    const span = [Date.parse(start), Date.parse(start) + hours * 3_600_000];
    expect(texts(line({ name: '', timeZone: 'Europe/Rome' }, span)).join(' ')).toContain(labels);
  });

  const name = '<b id="zr1">$& {a|b} {c}';
  it.each<ChartSpec>([
    line({ name: '', categories: [name] }, [0]),
    { kind: 'heat-map', x: '', y: '', names: [name], values: [[0]] },
    { kind: 'intervals', unit: '', rows: [{ name, low: null, middle: 1, high: null }] },
    { kind: 'table', columns: ['name'], rows: [[name]] },
  ])('render $kind reproducibly, with names as literal text', (chart) => {
    expect(texts(chart, `${name}!`)).toEqual(expect.arrayContaining([name, `${name}!`]));
    expect(renderSvg('a', name, chart)).toBe(renderSvg('a', name, chart));
  });

  it('tabulate series and bands, marking missing values', () => {
    const bands = [{ name: 'range', colour: 'red', points: [{ x: 1, low: -1, high: 900 }] }];
    const { columns, rows } = chartTable({
      ...line({ name: 'day', categories: ['Mon', 'Tue'] }, [0, 1]),
      bands,
    });
    expect([columns, ...rows].map(String)).toEqual([
      'day,load (Wh),range (Wh)',
      'Mon,700,–',
      'Tue,800,-1 to 900',
    ]);
  });
});
