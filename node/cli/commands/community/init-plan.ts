/** The members, step and period of a new community file. */
import type { FoundMeter } from '../../../inputs/meter-exports/folder.ts';
import { commonPeriod, countFilledSteps, FILL_RULE } from '../../../inputs/meter-exports/resample.ts';
import { type Period, periodOf, periodText, resolutionsOf } from '../../../inputs/meter-exports/series.ts';
import { listOf } from '../../../inputs/tables/table.ts';
import { DAY_MS, MINUTE_MS } from '../../../platform/util/time.ts';
import type { DraftMember } from './init-template.ts';

/** Members are named after their meters' holders. Equal names get the end of the meter's number. */
function withHolderNames<T extends FoundMeter>(members: readonly T[]): T[] {
  const isUnique = (names: readonly string[], name: string) =>
    names.indexOf(name) === names.lastIndexOf(name);
  const plain = members.map(({ holder, name }) => holder?.normalize() ?? name);
  const numbered = plain.map((name, i) =>
    isUnique(plain, name) ? name : `${name} ${members[i]!.id.slice(-6)}`,
  );

  return members.map((member, i) =>
    member.holder && isUnique(numbered, numbered[i]!) ? { ...member, name: numbered[i]! } : member,
  );
}

/** A member per meter. Two points for import and export are joined if they have one holder, or a pair of files. */
export function membersOf(meters: readonly FoundMeter[]): (FoundMeter & DraftMember)[] {
  const channelsOf = (some: readonly FoundMeter[]) =>
    some.map(({ flows }) => flows.map(({ channel }) => channel).join('+'));
  const isOwn = (id: string) => id !== '' && meters.filter((meter) => meter.id === id).length === 1;
  const members = meters.flatMap((meter) => {
    const alike = meters.filter(
      ({ fileKey, holder }) => holder === meter.holder && (holder || fileKey === meter.fileKey),
    );
    // A file name that is only a direction, such as "export.csv", is not paired.
    const isNamed = meter.holder !== undefined || /\/[^/]+$/.test(meter.fileKey);
    const own = isNamed && channelsOf(alike).sort().join() === 'export,import' ? alike : [meter];
    if (own[0] !== meter) return [];
    return { ...meter, flows: own.flatMap(({ flows }) => flows), ids: own.map(({ id }) => id).filter(isOwn) };
  });
  return withHolderNames(members);
}

function spanOf({ flows }: DraftMember): Period {
  const periods = flows.map(({ series }) => periodOf(series));
  return {
    startMs: Math.max(...periods.map(({ startMs }) => startMs)),
    endMs: Math.min(...periods.map(({ endMs }) => endMs)),
  };
}

/** The largest group of members that have a whole step in common. */
function largestOverlap(members: readonly DraftMember[], stepMs: number): readonly DraftMember[] {
  const spans = members.map(spanOf);
  return spans
    .map((at) =>
      members.filter((_, i) => spans[i]!.startMs <= at.startMs && at.startMs + stepMs <= spans[i]!.endMs),
    )
    .reduce((best, group) => (group.length > best.length ? group : best));
}

const flowsOf = (members: readonly DraftMember[]) =>
  members.flatMap(({ name, flows }) =>
    flows.map((flow) => ({
      ...flow,
      name: `${flow.channel} of "${name}" (${[flow.source.file].flat()[0]})`,
    })),
  );

/**
 * The step is the coarsest resolution, since finer steps would only spread that meter's readings. The period is null
 * if only some members overlap. Throws PROFILE_FILE_INVALID if no two do.
 */
export function planSteps(members: readonly DraftMember[]) {
  const flows = flowsOf(members);
  const coarsestMs = Math.max(...flows.map(({ series }) => resolutionsOf(series)[0]!.lengthMs));
  const stepMinutes = [15, 30].find((minutes) => minutes * MINUTE_MS >= coarsestMs) ?? 60;
  const overlapping = largestOverlap(members, stepMinutes * MINUTE_MS);
  const apart = overlapping.length < 2 ? [] : members.filter((member) => !overlapping.includes(member));
  const shared = apart.length > 0 ? flowsOf(overlapping) : flows;
  const grid = commonPeriod(shared, stepMinutes * MINUTE_MS);
  const period = { startMs: grid.startMs, endMs: grid.startMs + grid.steps * grid.stepMs };
  const filled = shared.flatMap(({ name, series }) => {
    const filledSteps = countFilledSteps(series, grid);
    return filledSteps === 0 ? [] : [`${name}: ${filledSteps} of ${grid.steps} steps will be estimated`];
  });
  const isCut = flows
    .map(({ series }) => periodOf(series))
    .some(({ startMs, endMs }) => endMs - startMs >= grid.steps * grid.stepMs + DAY_MS);
  const periodNotice =
    apart.length > 0
      ? `a study needs a period that all members cover: ${overlapping.length} share ${periodText(period)}; download it for ${listOf(apart.map(({ name }) => name))} too, or remove them`
      : 'the meters cover different periods, listed in the community file; a study uses their overlap';
  const notices = [
    ...(isCut || apart.length > 0 ? [periodNotice] : []),
    ...flows
      .filter(({ needsKwp }) => needsKwp)
      .map(({ name }) => `${name} is per kWp: replace the placeholder of 1 kWp`),
    ...(flows.some(({ channel }) => channel === 'export' || channel === 'pv')
      ? []
      : ['no meter has export or PV, so there is no energy to share']),
    ...(filled.length > 0 ? [...filled, FILL_RULE] : []),
  ];
  return { stepMinutes, period: apart.length > 0 ? null : period, notices };
}
