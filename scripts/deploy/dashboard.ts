/** The Grafana dashboard of a community, as code. */
import { PANELS } from './panels.ts';

const COLUMNS = 24;
const HEIGHT = { stat: 4, graph: 8 };
const SOURCE = { type: 'prometheus', uid: '$datasource' };

/** The choices at the top of the dashboard. A job is one community, so only one can be chosen. */
const VARIABLES = [
  { name: 'datasource', label: 'Data source', type: 'datasource', query: 'prometheus' },
  {
    name: 'job',
    label: 'Job',
    type: 'query',
    datasource: SOURCE,
    query: 'label_values(up{job=~"wattmesh.*"}, job)',
    // On every change of the time range, and in alphabetical order.
    refresh: 2,
    sort: 1,
  },
];

const selectJob = (expression: string): string =>
  expression.replace(/\b(?:up|(?:wattmesh|process|nodejs)_\w+)\b/g, (metric) => `${metric}{job="$job"}`);

/** Lays out panels from left to right, starting a new row when one does not fit. */
function placed(): object[] {
  let x = 0;
  let y = 0;
  let rowHeight = 0;
  return PANELS.map(({ title, text, queries, unit = 'none', width, kind, isSigned }, id) => {
    const h = kind === 'stat' ? HEIGHT.stat : HEIGHT.graph;
    if (x + width > COLUMNS) {
      y += rowHeight;
      [x, rowHeight] = [0, 0];
    }
    rowHeight = Math.max(rowHeight, h);
    const gridPos = { x, y, w: width, h };
    x += width;
    return {
      id: id + 1,
      title,
      description: text,
      type: kind ?? 'timeseries',
      datasource: SOURCE,
      gridPos,
      fieldConfig: { defaults: { unit, ...(kind === 'stat' || isSigned ? {} : { min: 0 }) }, overrides: [] },
      targets: queries.map(([legendFormat, expr], i) => ({
        refId: String.fromCharCode(65 + i),
        datasource: SOURCE,
        expr: selectJob(expr),
        legendFormat,
      })),
    };
  });
}

/** The text of the dashboard's JSON file. */
export function dashboardFile(): string {
  const dashboard = {
    uid: 'wattmesh',
    title: 'Wattmesh',
    tags: ['wattmesh'],
    timezone: 'browser',
    schemaVersion: 39,
    version: 1,
    editable: true,
    refresh: '5s',
    time: { from: 'now-15m', to: 'now' },
    templating: { list: VARIABLES },
    panels: placed(),
  };
  // Keep single-item lists on one line, as the project's formatter does.
  return `${JSON.stringify(dashboard, null, 2).replace(/\[\n\s+("[^"\n]*")\n\s+\]/g, '[$1]')}\n`;
}
