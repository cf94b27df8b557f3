/** The community's highest flows with and without planning, and what its connections kept from devices. */

import { accountName } from '../../../chain/protocol/accounts.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import type { SettledStep } from './settled-step.ts';

/** The highest net import and net export of all members together in one step. */
export interface Peaks {
  importWh: number;
  exportWh: number;
}

export interface GridUse {
  stepHours: number;
  peaks: Peaks;
  /** Batteries follow their own home, and devices charge at once. Null unless every home's flows are known. */
  unplannedPeaks: Peaks | null;
  /** By member id: what its connection did not let cars and water heaters charge in time. Absent if nothing. */
  shortfallsWh?: Record<string, number>;
}

const includeStep = ({ importWh, exportWh }: Peaks, netWh: number): Peaks => ({
  importWh: Math.max(importWh, netWh),
  exportWh: Math.max(exportWh, -netWh),
});

export function createGridUseTally(genesis: Genesis) {
  const shortfallsWh = new Map<string, number>();
  let peaks: Peaks = { importWh: 0, exportWh: 0 };
  let unplannedPeaks = peaks;
  let isUnplannedKnown = true;

  return {
    add({ lines, flows }: Pick<SettledStep, 'lines' | 'flows'>): void {
      let netWh = 0;
      let unplannedWh = 0;
      for (const { member, importWh, exportWh } of lines) {
        const { standAlone, shortfallWh = 0 } = flows[member] ?? {};
        netWh += importWh - exportWh;
        unplannedWh += standAlone?.uncontrolledWh ?? 0;

        // A member that only mines has no home.
        if (standAlone === undefined && genesis.members[member]?.connectionW !== 0) isUnplannedKnown = false;

        if (shortfallWh === 0) continue;
        const id = accountName(member);
        shortfallsWh.set(id, (shortfallsWh.get(id) ?? 0) + shortfallWh);
      }

      peaks = includeStep(peaks, netWh);
      unplannedPeaks = includeStep(unplannedPeaks, unplannedWh);
    },
    result: (): GridUse => ({
      stepHours: genesis.params.stepNominalMs / HOUR_MS,
      peaks,
      unplannedPeaks: isUnplannedKnown ? unplannedPeaks : null,
      ...(shortfallsWh.size > 0 && { shortfallsWh: Object.fromEntries(shortfallsWh) }),
    }),
  };
}
