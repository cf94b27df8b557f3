/** Totals of load, imports and shared energy by member, local month and local hour. */

import { calendarMs } from '../../../chain/market/windows.ts';
import { localClock } from '../../../chain/protocol/locale.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import type { CommunityStep } from '../../../home/analytics/kpi/community-step.ts';
import type { SettledStep } from '../../../home/analytics/kpi/settled-step.ts';
import { localDateAt } from '../../../platform/time/local-time.ts';
import { sum } from '../../../platform/util/sums.ts';
import { DAY_MS } from '../../../platform/util/time.ts';
import type { SavingsReport } from './types.ts';

const emptyDay = () => new Array<number>(24).fill(0);

const emptyMember = () => ({
  /** In some step, import and export stand in for load and PV. */
  hasUnknownFlows: false,
  loadWh: 0,
  pvWh: 0,
  curtailedWh: 0,
  importWh: 0,
  standAloneImportWh: 0,
  receivedWh: 0,
  suppliedWh: 0,
  sharedByMonthWh: [] as number[],
  sharedByHourWh: emptyDay(),
});

export type MemberEnergy = ReturnType<typeof emptyMember>;

/** Shared energy in total and by line. Version 5 does not allocate it, so it is split pro rata. */
function sharedOf({ lines }: SettledStep, { members }: CommunityStep) {
  const netsWh = members.map((line) => (line.inexact ? 0 : line.importWh - line.exportWh));
  const importWh = sum(netsWh.filter((wh) => wh > 0));
  const exportWh = importWh - sum(netsWh);
  const totalWh = Math.min(importWh, exportWh);
  const proRata = (wh: number) =>
    wh === 0 ? 0 : Math.round((totalWh * wh) / (wh > 0 ? importWh : -exportWh));
  return { totalWh, byLineWh: netsWh.map((wh, i) => lines[i]!.sharing?.sharedWh ?? proRata(wh)) };
}

export function createEnergyTally(genesis: Genesis) {
  const clock = localClock(genesis.policy);
  const localTime = (step: number) => {
    const utcMs = calendarMs(genesis, step);
    const { hour, offsetMs } = clock(utcMs);
    return { hour, date: localDateAt(utcMs + offsetMs, 'UTC') };
  };

  const members = genesis.members.map(emptyMember);
  const sharedEnergy: SavingsReport['sharedEnergy'] = [];
  const from = localTime(0).date;
  const energy = { importWh: 0, exportWh: 0, tradedWh: 0, nettedWh: 0 };
  let to = from;
  let steps = 0;

  return {
    members,
    add(settled: SettledStep, step: CommunityStep): void {
      const { hour, date } = localTime(step.step);
      const month = date.slice(0, 7);
      to = date;
      steps++;

      if (sharedEnergy.at(-1)?.month !== month) {
        sharedEnergy.push({ month, byHourWh: emptyDay() });
        for (const member of members) member.sharedByMonthWh.push(0);
      }

      const { totalWh, byLineWh } = sharedOf(settled, step);
      sharedEnergy.at(-1)!.byHourWh[hour]! += totalWh;

      for (const [i, line] of step.members.entries()) {
        const member = members[line.member]!;
        const netWh = line.importWh - line.exportWh;
        member.loadWh += line.loadWh;
        member.pvWh += line.pvWh;
        member.importWh += Math.max(0, netWh);
        member.standAloneImportWh += Math.max(0, line.standAlone?.netWh ?? netWh);

        const home = settled.flows[line.member];
        member.hasUnknownFlows ||= home === undefined;
        member.curtailedWh += (home?.standAlone?.exogenous.pvWh ?? line.pvWh) - line.pvWh;

        energy.importWh += Math.max(0, netWh);
        energy.exportWh += Math.max(0, -netWh);
        energy.tradedWh += line.boughtContractWh + line.boughtAuctionWh;
        energy.nettedWh += line.nettedBoughtWh;

        member[netWh > 0 ? 'receivedWh' : 'suppliedWh'] += byLineWh[i]!;
        member.sharedByMonthWh[sharedEnergy.length - 1]! += byLineWh[i]!;
        member.sharedByHourWh[hour]! += byLineWh[i]!;
      }
    },
    result: () => ({
      from,
      to,
      days: (steps * genesis.params.stepNominalMs) / DAY_MS,
      energy,
      sharedWh: sum(sharedEnergy.flatMap(({ byHourWh }) => byHourWh)),
      sharedEnergy,
    }),
  };
}
