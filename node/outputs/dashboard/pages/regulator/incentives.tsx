/** The announced rates of coming steps, with consecutive equal steps in one row. */
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { Await, Table } from '../../app/parts.tsx';
import { calendar } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';

const text = messages.regulator;

type Listed = Result<'regulator_listIncentives'>;
type Run = Listed['items'][number]['expected'] & { fromMs: number; untilMs: number };

const RATES = [
  ['importLevyMicroEurPerKwh', text.importLevy],
  ['exportLevyMicroEurPerKwh', text.exportLevy],
  ['sharedRewardMicroEurPerKwh', text.sharedReward],
] as const;

function runsOf({ items, announceable }: Listed): Run[] {
  const runs: Run[] = [];
  for (const { startMs, expected } of items) {
    const untilMs = startMs + announceable!.stepMs;
    const last = runs.at(-1);
    if (last?.untilMs === startMs && RATES.every(([field]) => last[field] === expected[field]))
      last.untilMs = untilMs;
    else runs.push({ ...expected, fromMs: startMs, untilMs });
  }
  return runs;
}

export function Incentives() {
  const listed = useRpc('regulator_listIncentives', {});
  return (
    <Await query={listed}>
      {(data) => (
        <>
          <Table
            caption={text.incentives}
            rows={runsOf(data)}
            keyOf={({ fromMs }) => fromMs}
            empty={text.noIncentives}
            columns={[
              {
                title: text.period,
                cell: ({ fromMs, untilMs }) => (
                  <span className="period">
                    <span>{calendar(fromMs)}</span> <span>{text.until(calendar(untilMs))}</span>
                  </span>
                ),
              },
              ...RATES.map(([field, title]) => ({
                title,
                unit: 'ct/kWh' as const,
                value: (run: Run) => run[field],
              })),
            ]}
          />
          <p className="quiet below">{text.incentivesHint}</p>
        </>
      )}
    </Await>
  );
}
