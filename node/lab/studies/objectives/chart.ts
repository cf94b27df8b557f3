/** The before-and-after chart of a policy. */
import type { CommunityFlows } from '../../../home/analytics/kpi/regulation.ts';
import { COLOURS } from '../../../outputs/charts/palette.ts';
import { confirmEffect, isEstimate } from '../../../outputs/reports/effect.ts';
import { drawChart, type ReportChart } from '../../../outputs/reports/html/charts.ts';
import type { RegulatorReport } from '../../../outputs/reports/regulator.ts';

/** The hours run from `firstHour`. Empty if the effect was not measured, or the run contradicts it. */
export function drawPolicyEffect(
  report: RegulatorReport | undefined,
  timeZone: string,
  firstHour = 0,
): ReportChart[] {
  const effect = confirmEffect(report);
  if (report === undefined || effect === null) return [];

  const { withPolicy, withoutPolicy } = effect;
  const hours = Array.from({ length: 24 }, (_, i) => (firstHour + i) % 24).filter(
    (hour) => withPolicy.netImportByHourWh[hour] !== null,
  );
  const pointsOf = ({ netImportByHourWh }: CommunityFlows) =>
    hours.map((hour, x) => ({ x, y: netImportByHourWh[hour]! / 1000 }));

  const title = `Net import without and with ${report.policy}${isEstimate(report) ? ' (estimate)' : ''}`;
  const runs = effect.baseline === 'full' ? 'runs' : 'market-only studies';
  const caption = `Above zero the community imports and below it exports, so the gap between these two ${runs} of the same homes is the energy that the policy moved.`;
  return [
    drawChart('policy-effect', title, caption, {
      kind: 'xy',
      x: { name: `time (${timeZone})`, categories: hours.map((hour) => `${hour}:00`) },
      y: { name: 'kWh per step' },
      series: [
        { name: 'no policy', colour: COLOURS.reference, dashed: true, points: pointsOf(withoutPolicy) },
        { name: report.policy, colour: COLOURS.shared, points: pointsOf(withPolicy) },
      ],
      zero: true,
    }),
  ];
}
