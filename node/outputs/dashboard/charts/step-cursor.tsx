/** Lets a pointer, a finger or the arrow keys pick one step of a chart, and shows that step's values. */
import { type KeyboardEvent, type PointerEvent, type ReactNode, useState } from 'react';
import { calendar, energy } from '../format.ts';
import { messages } from '../messages.ts';
import type { Day, DaySeries } from './day-series.ts';

const text = messages.live.chart;

/** Where the steps lie in the chart, in pixels. */
interface Area {
  readonly left: number;
  readonly top: number;
  readonly height: number;
  readonly slot: number;
}

function listValues(series: readonly DaySeries[], row: Day[number]) {
  return series.flatMap(({ name, colour, value }) => {
    const wh = value(row);
    return wh === null ? [] : { name, colour, shown: energy(wh) };
  });
}

function describeStep(series: readonly DaySeries[], row: Day[number]): string {
  const values = listValues(series, row).map(({ name, shown }) => `${name} ${shown}`);
  return `${calendar(row.calendarMs)}: ${values.join(', ') || text.notSettled}`;
}

/** The box stands beside the step, on the side with more room, so that neither it nor a finger hides the bar. */
function Values(given: { day: Day; series: readonly DaySeries[]; area: Area; index: number }) {
  const { day, series, area, index } = given;
  const { top, height, slot } = area;
  const left = area.left + index * slot;
  const row = day[index]!;
  const values = listValues(series, row);
  const beside =
    left < (area.left + day.length * slot) / 2
      ? { left: left + slot + 4 }
      : { right: `calc(100% - ${left - 4}px)` };

  return (
    <>
      <div className="step-mark" style={{ left, top, height, width: Math.max(2, slot) }} />
      <div className="step-values" style={{ top, ...beside }}>
        <b>{calendar(row.calendarMs)}</b>
        {values.length === 0 && <span className="quiet">{text.notSettled}</span>}
        {values.map(({ name, colour, shown }) => (
          <p key={name}>
            <i className="swatch" style={{ color: colour }} />
            <span>{name}</span> <b>{shown}</b>
          </p>
        ))}
      </div>
    </>
  );
}

export function StepCursor(given: {
  day: Day;
  series: readonly DaySeries[];
  area: Area;
  children: ReactNode;
}) {
  const { day, series, area, children } = given;
  const [picked, setPicked] = useState<number | null>(null);

  // The step is kept, and not its place, because the chart moves on as steps are settled.
  const pickedIndex = day.findIndex(({ step }) => step === picked);
  const settledIndex = day.reduce((found, { gridWh }, place) => (gridWh === null ? found : place), 0);
  const index = pickedIndex < 0 ? settledIndex : pickedIndex;
  const pick = (place: number) => setPicked(day[Math.max(0, Math.min(day.length - 1, place))]!.step);

  const onPointer = ({ clientX, currentTarget }: PointerEvent) =>
    pick(Math.floor((clientX - currentTarget.getBoundingClientRect().left - area.left) / area.slot));

  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key === 'Escape') setPicked(null);

    const place = { ArrowLeft: index - 1, ArrowRight: index + 1, Home: 0, End: day.length - 1 }[event.key];
    if (place === undefined || event.altKey || event.metaKey) return;
    event.preventDefault();
    pick(place);
  };

  return (
    <div
      className="step-cursor"
      role="slider"
      tabIndex={0}
      aria-label={text.pickStep}
      aria-valuemin={day[0]!.step}
      aria-valuemax={day.at(-1)!.step}
      aria-valuenow={day[index]!.step}
      aria-valuetext={describeStep(series, day[index]!)}
      onPointerDown={onPointer}
      onPointerMove={onPointer}
      // A lifted finger also leaves, and its values stay until a tap elsewhere.
      onPointerLeave={({ pointerType }) => pointerType === 'mouse' && setPicked(null)}
      onPointerCancel={() => setPicked(null)}
      onFocus={() => pick(index)}
      onBlur={() => setPicked(null)}
      onKeyDown={onKeyDown}
    >
      {children}
      {pickedIndex >= 0 && <Values day={day} series={series} area={area} index={index} />}
    </div>
  );
}
