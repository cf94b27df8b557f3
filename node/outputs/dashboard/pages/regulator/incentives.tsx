/** The levies and rewards of settled steps, and those announced for the coming ones. */
import { explainLevies } from '../../../../daemon/rpc/levy-text.ts';
import { Notes } from '../../app/notes.tsx';
import { Await, Table } from '../../app/parts.tsx';
import type { Range } from '../../app/range.tsx';
import { calendar } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import { useDay } from '../use-day.ts';
import { joinPeriods, RATES, type RatePeriod } from './rate-periods.ts';

const text = messages.regulator;

export function AnnouncedIncentives() {
  const listed = useRpc('regulator_listIncentives', {});
  return (
    <Await query={listed}>
      {({ items, announceable }) => (
        <RateTable
          caption={text.incentives}
          empty={text.noIncentives}
          steps={items.map(({ startMs, expected }) => ({
            ...expected,
            fromMs: startMs,
            untilMs: startMs + announceable!.stepMs,
          }))}
        />
      )}
    </Await>
  );
}

export function SettledIncentives({ range: { startOf } }: { range: Range }) {
  const overview = useDay({});
  return (
    <Await query={overview}>
      {({ day }) => (
        <RateTable
          caption={text.settledIncentives}
          empty={text.noSettledIncentives}
          steps={day.flatMap(({ step, rates }) =>
            rates ? { ...rates, fromMs: startOf(step), untilMs: startOf(step + 1) } : [],
          )}
        />
      )}
    </Await>
  );
}

function RateTable({
  caption,
  empty,
  steps,
}: {
  caption: string;
  empty: string;
  steps: readonly RatePeriod[];
}) {
  const periods = joinPeriods(steps);
  if (periods.length === 0) return <p className="quiet">{empty}</p>;

  const used = RATES.filter(([field]) => periods.some((period) => period[field] > 0));
  return (
    <>
      <Table
        caption={caption}
        rows={periods}
        keyOf={({ fromMs }) => fromMs}
        columns={[
          {
            title: text.period,
            wrap: true,
            cell: ({ fromMs, untilMs }) => (
              <span className="period">
                <span>{calendar(fromMs)}</span> <span>{text.until(calendar(untilMs))}</span>
              </span>
            ),
          },
          ...used.map(([field, title]) => ({
            title,
            unit: 'ct/kWh' as const,
            value: (period: RatePeriod) => period[field],
          })),
        ]}
      />
      <Notes title={text.aboutRates}>
        <p>{[...explainLevies(periods), text.incentivesHint].join(' ')}</p>
      </Notes>
    </>
  );
}
