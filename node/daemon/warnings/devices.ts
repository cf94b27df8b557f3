/** Warnings about devices whose messages are not used in full, and about a battery that is not steered. */
import { homeTopic } from '../../home/metering/home-link.ts';
import type { Metering } from '../roles/metering/metering.ts';
import type { Warning } from '../rpc/schema/warnings.ts';

function checkSharedTopics({ meterId, sharedTopics }: Metering): Warning[] {
  const topics = sharedTopics();
  if (topics.length === 0) return [];

  return [
    {
      code: 'METER_TOPIC_SHARED',
      message: `another home seems to use the meter id "${meterId}" at this broker, so set-points and reports get mixed up: its messages appear on ${topics.join(', ')}`,
      remedy:
        'give each home its own id in metering.meters and in its automations, and its own user at the broker; the warning ends an hour later: docs/guides/meters.md#a-buildings-broker',
    },
  ];
}

export function deviceWarnings(metering: Metering | undefined): Warning[] {
  if (metering === undefined) return [];

  const { gateway, meterId } = metering;
  const warnings = [
    ...checkSharedTopics(metering),
    ...gateway.meters.flatMap((meter) =>
      gateway.findProblems(meter).map((problem) => ({ ...problem, meterId: meter.meterId })),
    ),
    ...metering.batteryWarnings(),
  ];

  const problem = metering.homeProblem();
  if (problem === null) return warnings;
  return [
    ...warnings,
    {
      code: 'HOME_REPORT_REFUSED',
      message: `the newest report on ${homeTopic(meterId)} was refused, and the battery does not trade without reports: ${problem}`,
      remedy:
        'publish JSON with atMs (UTC milliseconds, now), loadWh, storedWh and, if known, pvWh, all whole numbers from 0',
    },
  ];
}
