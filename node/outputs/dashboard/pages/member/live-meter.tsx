/** Live readings of the member's meter, as its node receives them. */

import { memo, useDeferredValue, useMemo } from 'react';
import { COLOURS } from '../../../charts/palette.ts';
import { Await, Figure } from '../../app/parts.tsx';
import { Lacking } from '../../app/unknown.tsx';
import { POWER_AXIS, TIME_AXIS } from '../../charts/axis.ts';
import { Chart } from '../../charts/chart.tsx';
import { Lines, traceRows } from '../../charts/lines.tsx';
import { calendar, energy, power } from '../../format.ts';
import { messages } from '../../messages.ts';
import { joined, KEPT, type Reading, useReadings } from '../../rpc/meter.ts';
import { useRpc } from '../../rpc/queries.ts';

const text = messages.member;

export function LiveMeter() {
  const meters = useRpc('meters_list', {}, { fresh: 'step' });
  return (
    <Await query={meters}>
      {(list) => {
        const [own] = list.meters;
        if (list.broker === null || own === undefined) return <p className="quiet">{text.noMeter}</p>;
        const closed = own.lastStep;
        return (
          <>
            <Curve meterId={own.meterId} stored={own.latest} />
            <p className="quiet">
              {text.broker(list.broker, list.isConnected)}{' '}
              {closed !== null &&
                text.reported(String(closed.step), String(closed.readings), closed.attested)}
            </p>
          </>
        );
      }}
    </Await>
  );
}

/** `stored` is the node's latest reading from before this page was opened. */
function Curve({ meterId, stored }: { meterId: string; stored: Reading | null }) {
  const arrived = useReadings(meterId);
  const past = useRpc('meters_readings', { meterId, limit: KEPT }, { fresh: 'never' });
  // The value updates on the next frame; the curve's render is deferred.
  const drawn = useDeferredValue(arrived);
  const readings = useMemo(() => joined(past.data?.readings ?? [], drawn), [past.data, drawn]);
  const latest = arrived.at(-1) ?? stored;
  const info = useRpc('chain_getInfo', {}).data;
  if (latest === null) return <p className="quiet">{text.noReading}</p>;

  // Power is a momentary value, unlike the registers. A meter that has missed a whole step no longer has one.
  const isOld =
    info !== undefined && latest.atMs < info.calendar.startMs + (info.step - 1) * info.calendar.stepMs;
  const describeTime = latest.powerW === null ? text.notSent : text.readAt;

  return (
    <>
      <dl className="figures">
        <Figure
          label={text.powerNow}
          value={isOld ? '–' : <output data-reading={latest.sequence}>{power(latest.powerW)}</output>}
          hint={(isOld ? text.silentSince : describeTime)(calendar(latest.atMs))}
          bad={isOld}
        />
        <Figure label={text.sun} value={isOld ? '–' : power(latest.pvW)} />
        <Figure label={text.imported} value={energy(latest.importWh)} />
        <Figure label={text.exported} value={energy(latest.exportWh)} />
      </dl>
      <p className="quiet">{text.meterOwn}</p>
      <Lacking what={text.earlierReadings} requests={[past]} />
      <PowerCurve readings={readings} />
    </>
  );
}

const PowerCurve = memo(({ readings }: { readings: readonly Reading[] }) => {
  if (readings.length < 2) return <p className="quiet">{text.curveLater}</p>;
  if (readings.every(({ powerW, pvW }) => powerW === null && pvW === null))
    return <p className="quiet">{text.noPower}</p>;

  const curve = traceRows(readings, ({ atMs }) => atMs);

  return (
    <Chart
      caption={text.powerCurve}
      rows={readings}
      columns={[
        { title: messages.ledger.time, cell: ({ atMs }) => calendar(atMs) },
        { title: text.powerNow, numeric: true, cell: ({ powerW }) => power(powerW) },
        { title: text.imported, unit: 'kWh', value: ({ importWh }) => importWh },
        { title: text.exported, unit: 'kWh', value: ({ exportWh }) => exportWh },
      ]}
    >
      <Lines
        label={text.powerCurve}
        series={[
          curve(text.powerNow, COLOURS.gridImport, ({ powerW }) => powerW),
          curve(text.sun, COLOURS.solar, ({ pvW }) => pvW),
        ]}
        x={TIME_AXIS}
        y={POWER_AXIS}
        zero
      />
    </Chart>
  );
});
