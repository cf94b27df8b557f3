/** Warnings about devices whose messages are not used in full, and about a battery that is not steered. */
import { homeTopic } from '../../home/metering/home-link.ts';
import type { Metering } from '../roles/metering/metering.ts';
import type { Warning } from '../rpc/schema/warnings.ts';

export function deviceWarnings(metering: Metering | undefined): Warning[] {
  if (metering === undefined) return [];

  const { gateway, meterId } = metering;
  const warnings = [
    ...gateway.meters.flatMap((meter) => gateway.findProblems(meter)),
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
