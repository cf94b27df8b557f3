/** Checks the options of `startTestnet`, and loads the files that they name. */

import * as z from 'zod';
import type { Manifest } from '../../node/inputs/community/manifest.ts';
import { checkRunOptions } from '../../node/library/check-options.ts';
import type { TestnetRunOptions } from '../../node/library/option-types.ts';
import { loadRunFiles } from '../../node/library/run-files.ts';
import { usageError } from '../../node/platform/util/usage-error.ts';
import type { TestnetOptions } from './interface.ts';

const text = z.string().min(1);
const OWN_FIELDS = {
  community: z.union([text, z.looseObject({})], 'expected the path of a community file, or its content'),
  nodeSettings: z.record(text, z.looseObject({})),
  from: text,
  signal: z.instanceof(AbortSignal),
} satisfies Record<'community' | Exclude<keyof TestnetOptions, keyof TestnetRunOptions>, z.ZodType>;

const WITH_FROM = ['from', 'dir', 'speed', 'singleProcess', 'nodeSettings', 'signal'];

/** Validates the options of `startTestnet`. Throws USAGE. */
export function checkTestnetOptions(options: TestnetOptions): void {
  checkRunOptions('startTestnet', options, OWN_FIELDS);

  const isGiven = ([name, value]: [string, unknown]): boolean =>
    name === 'realTime' || name === 'singleProcess' ? value === true : value !== undefined;
  const given = Object.entries(options)
    .filter(isGiven)
    .map(([name]) => name);

  const conflicts = [
    ['realTime', 'speed'],
    ['realTime', 'singleProcess'],
    ...given.filter((name) => !WITH_FROM.includes(name)).map((name) => ['from', name]),
  ];
  const pair = conflicts.find((names) => names.every((name) => given.includes(name)));
  if (pair !== undefined) throw usageError(`${pair[1]} cannot be used with ${pair[0]}`, 'omit one of them');
}

/** Loads the files that the options name, and throws their errors. The studies are imported only when needed. */
export async function loadDescription(options: TestnetOptions, signal: AbortSignal) {
  const seed = options.seed === undefined ? undefined : String(BigInt(options.seed));
  const description = await loadRunFiles({ ...options, seed }, () => {});

  return {
    ...description,
    async prepareHomes(manifest: Manifest) {
      if (!manifest.warmUpDays) return [];
      const { studyTestnet } = await import('../run/study.ts');
      return (await studyTestnet(manifest, description, signal)).models;
    },
  };
}
