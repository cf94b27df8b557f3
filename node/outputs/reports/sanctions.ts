/** A run's sanctions as a sentence and as a table. */
import type { Sanction, SuspendedTrade } from '../../home/analytics/kpi/sanctions.ts';
import { countText } from '../../platform/util/text.ts';
import type { Table } from '../charts/spec.ts';
import { withKwh } from './format.ts';

/** Adds what only a policy file knows to the sanctions on the chain. Drops those whose cause lies after the run. */
export function mergeSanctions(
  onChain: readonly Sanction[],
  decided: readonly Sanction[],
  steps: number,
): Sanction[] {
  const keyOf = ({ member, kind, fromStep, untilStep }: Sanction) =>
    `${member} ${kind} ${fromStep} ${untilStep}`;
  const causes = new Map(decided.map((sanction) => [keyOf(sanction), sanction]));

  return onChain
    .map((sanction) => causes.get(keyOf(sanction)) ?? sanction)
    .filter(({ causeStep, fromStep }) => (causeStep ?? fromStep) < steps);
}

/** Empty without sanctions. */
export function describeSanctions(sanctions: readonly Sanction[], steps: number): string[] {
  if (sanctions.length === 0) return [];

  const describe = (kind: Sanction['kind']) => {
    const own = sanctions.filter((sanction) => sanction.kind === kind);
    const late = own.filter(({ fromStep }) => fromStep >= steps).length;
    return countText(own.length, kind) + (late === 0 ? '' : ` (${late} starting after the run)`);
  };
  const members = new Set(sanctions.map(({ member }) => member)).size;
  const reorganised = sanctions.filter(({ isCauseReorganised }) => isCauseReorganised).length;

  return [
    `Sanctions against ${countText(members, 'member')}: ${describe('suspension')} and ${describe('expulsion')}.`,
    ...(reorganised === 0
      ? []
      : [`${countText(reorganised, 'sanction')} had a cause that a reorganisation changed afterwards.`]),
  ];
}

/** Empty if suspended homes traded nothing. */
export function describeSuspendedTrade(kept: SuspendedTrade | undefined): string[] {
  if (kept === undefined || kept.trades === 0) return [];
  return [
    `Suspended homes kept ${countText(kept.trades, 'trade')} (${withKwh(kept.energyWh)}) agreed before the ban.`,
  ];
}

function describeCause({ causeStep, reason, isCauseReorganised }: Sanction): string {
  const cause = causeStep === null ? 'decree of the regulator' : `step ${causeStep}`;
  const note = isCauseReorganised ? ' (reorganised away: the step settled differently in the end)' : '';
  return `${cause}${reason ? `: ${reason}` : ''}${note}`;
}

/** By member, then by time. "Until" is the last step of a suspension. */
export function tabulateSanctions(
  sanctions: readonly Sanction[],
  steps: number,
  nameOf: (member: string) => string,
): Table {
  const rows = sanctions
    .toSorted((a, b) => a.member.localeCompare(b.member) || a.fromStep - b.fromStep)
    .map((sanction) => {
      const { member, kind, fromStep, untilStep } = sanction;
      const from = `${fromStep}${fromStep >= steps ? ' (after the run)' : ''}`;
      const until = untilStep === null ? 'permanent' : String(untilStep - 1);
      return [nameOf(member), kind, describeCause(sanction), from, until];
    });

  return { columns: ['member', 'sanction', 'cause', 'from step', 'until step, inclusive'], rows };
}
