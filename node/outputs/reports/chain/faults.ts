/** The faults of a testnet's run, and the readings that were estimated. A reader needs both to weigh its figures. */
import { listNames } from '../../../platform/util/list-names.ts';

export interface RunFaults {
  /** Such as "n02 was down". */
  observed: string[];
  /** The number of settled readings, and how many of them were estimated for each cause. */
  readings: number;
  estimated: { cause: string; readings: number }[];
}

/** One sentence, to follow "Faults"; none for a run without any. */
export function listObservedFaults({ faults }: { faults?: RunFaults | undefined }): string[] {
  return faults?.observed.length ? [`${faults.observed.join('; ')}.`] : [];
}

/** One sentence for the faults, and one for the estimated readings; none for an undisturbed run. */
export function describeFaults(faults: RunFaults): string[] {
  const { readings, estimated } = faults;
  const total = estimated.reduce((sum, each) => sum + each.readings, 0);
  const causes = listNames(estimated.map((each) => `${each.readings} (${each.cause})`));

  return [
    ...listObservedFaults({ faults }).map((text) => `Faults during this run: ${text}`),
    ...(total > 0
      ? [`${total} of ${readings} readings ${total === 1 ? 'was' : 'were'} estimated: ${causes}.`]
      : []),
  ];
}
