/** Past prices and their predictions, and the forecast with its measured error. */

import { useQueries } from '@tanstack/react-query';
import { explainLevies } from '../../../../daemon/rpc/levy-text.ts';
import { COLOURS } from '../../../charts/palette.ts';
import type { Band, Series } from '../../../charts/spec.ts';
import { Await } from '../../app/parts.tsx';
import type { Range } from '../../app/range.tsx';
import { Lacking } from '../../app/unknown.tsx';
import { PRICE_AXIS, rangeAxis } from '../../charts/axis.ts';
import { Chart } from '../../charts/chart.tsx';
import { Lines, traceRows } from '../../charts/lines.tsx';
import { calendar, count, share } from '../../format.ts';
import { messages } from '../../messages.ts';
import { type Levies, readExportLevy, readImportLevy, useLevies } from '../../rpc/levies.ts';
import { readOf, useRpc } from '../../rpc/queries.ts';
import type { Whose } from './subject.ts';

const text = messages.prices;
/** Maximum steps fetched between the newest settled step and the forecast; a stalled chain has many. */
const MOST_OPEN = 8;
const BPS_ONE = 10_000;

interface Row {
  readonly step: number;
  readonly calendarMs: number;
  readonly paid: number | null;
  readonly predicted: number | null;
  readonly confidenceBps: number | null;
}

export function ForecastChart({ member, range }: { member: Whose; range: Range }) {
  const { fromStep, toStep, length, latest } = range;

  const history = useRpc('price_getHistory', { member, toStep, limit: length }, { fresh: 'step' });
  const forecast = useRpc('price_getForecast', { member }, { fresh: 'step' });
  const { levies, requests } = useLevies({ toStep, steps: length });
  const settled = history.data?.items[0]?.step;
  const first = forecast.data?.points[0]?.step;
  // Steps between the last settled one and the forecast are covered by earlier predictions.
  const hasForecast = toStep >= latest;
  const between =
    !hasForecast || settled === undefined || first === undefined ? 0 : Math.max(0, first - settled - 1);
  const open = useQueries({
    queries: Array.from({ length: Math.min(between, MOST_OPEN) }, (_, i) =>
      readOf('price_explain', { member, step: first! - between + i }, { fresh: 'step' }),
    ),
  });
  return (
    <Await query={history}>
      {({ items }) => {
        const past: Row[] = items
          .filter(({ step }) => step >= fromStep)
          .reverse()
          .map((item) => ({
            step: item.step,
            calendarMs: item.calendarMs,
            paid: item.priceMicroEurPerKwh,
            predicted: item.predictedMicroEurPerKwh,
            confidenceBps: null,
          }));
        const points = [...open.flatMap(({ data }) => data ?? []), ...(forecast.data?.points ?? [])];
        const next: Row[] = points.map((point) => ({
          step: point.step,
          calendarMs: point.calendarMs,
          paid: null,
          predicted: point.priceMicroEurPerKwh,
          confidenceBps: point.confidenceBps,
        }));
        return (
          <>
            <Lacking what={text.forecast} requests={hasForecast ? [forecast, ...open] : []} />
            <Lacking what={text.levies} requests={requests} />
            <Picture
              past={past}
              next={hasForecast ? next : []}
              range={range}
              levies={levies}
              issuedStep={forecast.data?.issuedStep ?? null}
            />
          </>
        );
      }}
    </Await>
  );
}

function Picture(given: {
  past: readonly Row[];
  next: readonly Row[];
  range: Range;
  levies: Levies;
  issuedStep: number | null;
}) {
  const { past, next, range, levies, issuedStep } = given;
  const rows = [...past, ...next.filter(({ step }) => past.every((row) => row.step !== step))];
  if (rows.length === 0) return <p className="quiet">{messages.notYet.PREDICTION_NOT_FOUND}</p>;
  const findX = ({ calendarMs }: Row): number => calendarMs;
  const pastCurve = traceRows(past, findX);
  const nextCurve = traceRows(next.length > 0 ? [...past.slice(-1), ...next] : [], findX);
  const series: Series[] = [
    pastCurve(text.paid, COLOURS.shared, ({ paid }) => paid),
    { ...pastCurve(text.wasPredicted, COLOURS.forecast, ({ predicted }) => predicted), dashed: true },
    nextCurve(text.predicted, COLOURS.forecast, ({ predicted }) => predicted),
  ];

  const hasLevy = rows.some(({ step }) => readImportLevy(levies, step) > 0);
  if (hasLevy)
    series.unshift({ name: text.withLevy, colour: COLOURS.netting, points: traceLevies(rows, levies) });

  if (rows.some(({ step }) => readExportLevy(levies, step) > 0)) {
    const wholeCurve = traceRows(rows, findX);
    series.push(wholeCurve(text.exportLevy, COLOURS.solar, ({ step }) => readExportLevy(levies, step)));
  }

  const bands: Band[] = [{ name: text.errorBand, colour: COLOURS.forecast, points: next.map(bandOf) }];
  const issued = past.find(({ step }) => step === issuedStep);
  const rules = explainLevies(rows.map(({ step }) => levies.get(step)));
  return (
    <Chart
      caption={[text.historyCaption, ...(hasLevy ? [text.levyCaption] : []), ...rules].join(' ')}
      rows={rows}
      columns={[
        { title: messages.app.step, numeric: true, cell: ({ step }) => count(step) },
        { title: messages.member.begin, cell: ({ calendarMs }) => calendar(calendarMs) },
        { title: text.paid, unit: 'ct/kWh', value: ({ paid }) => paid },
        { title: text.predicted, unit: 'ct/kWh', value: ({ predicted }) => predicted },
        { title: text.levy, unit: 'ct/kWh', value: ({ step }) => readImportLevy(levies, step) || undefined },
        {
          title: text.exportLevy,
          unit: 'ct/kWh',
          value: ({ step }) => readExportLevy(levies, step) || undefined,
        },
        { title: text.confidence, numeric: true, cell: ({ confidenceBps }) => share(confidenceBps) },
      ]}
    >
      <Lines
        label={text.history}
        series={series}
        bands={bands}
        marks={issued === undefined ? [] : [{ x: issued.calendarMs, label: text.issued }]}
        x={rangeAxis(range, true)}
        y={PRICE_AXIS}
      />
    </Chart>
  );
}

/** The paid or predicted price plus the levy, in the steps that have one. */
function traceLevies(rows: readonly Row[], levies: Levies): Series['points'] {
  return rows.map(({ step, calendarMs, paid, predicted }) => {
    const base = paid ?? predicted;
    const levy = readImportLevy(levies, step);
    return { x: calendarMs, y: base === null || levy === 0 ? null : base + levy };
  });
}

/** Error band: plus and minus the mean past error for this horizon. */
function bandOf({ calendarMs, predicted, confidenceBps }: Row): Band['points'][number] {
  const value = predicted ?? 0;
  const off = (Math.abs(value) * (BPS_ONE - (confidenceBps ?? BPS_ONE))) / BPS_ONE;
  return { x: calendarMs, low: value - off, high: value + off };
}
