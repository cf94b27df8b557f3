/** Checks the options of `startTestnet`, and loads the files that they name. */

import * as z from 'zod';
import { loadPolicyFile } from '../../node/daemon/roles/policy/file.ts';
import { readConfig } from '../../node/inputs/community/configured.ts';
import { chooseController } from '../../node/inputs/community/controller-choice.ts';
import { memberNames } from '../../node/inputs/community/file/plan.ts';
import { type PolicyChoice, policyChoiceOf } from '../../node/inputs/community/policy-choice.ts';
import { PRICE_UNITS, pickReadOptions } from '../../node/inputs/feeds/wholesale/options.ts';
import { checkOptions } from '../../node/library/check-options.ts';
import { MAX_RUN_STEPS } from '../../node/platform/util/time.ts';
import { usageError } from '../../node/platform/util/usage-error.ts';
import type { TestnetDescription } from '../setup/description.ts';
import type { TestnetOptions } from './interface.ts';

const text = z.string().min(1);
const Options = z
  .strictObject({
    preset: text,
    community: z.union([text, z.looseObject({})], 'expected the path of a community file, or its content'),
    config: text,
    seed: z.union([z.int().min(0), z.string().regex(/^\d{1,18}$/)]),
    miners: z.int().min(1),
    prosumers: z.int().min(0),
    agents: z.boolean(),
    nodesPerProcess: z.int().min(1),
    policy: text,
    controller: text,
    controllerMember: z.array(text).min(1),
    protectMembers: z.boolean(),
    prices: text,
    zone: text,
    priceColumn: text,
    priceUnit: z.enum(PRICE_UNITS),
    priceTimeZone: text,
    priceTimeFormat: text,
    priceDateOrder: z.enum(['dmy', 'mdy', 'ymd']),
    priceDecimalMark: z.enum(['point', 'comma']),
    priceSheet: text,
    date: text,
    startHour: z.int().min(0),
    warmUpDays: z.int().min(0),
    steps: z.int().min(1).max(MAX_RUN_STEPS),
    nodeSettings: z.record(text, z.looseObject({})),
    dir: text,
    sizeCheck: z.boolean(),
    portBase: z.int().min(1).max(65_535),
    speed: z.number().min(0.1),
    realTime: z.boolean(),
    from: text,
    signal: z.instanceof(AbortSignal),
  } satisfies Record<keyof TestnetOptions, z.ZodType>)
  .partial();

const WITH_FROM = ['from', 'dir', 'speed', 'nodeSettings', 'signal'];

/** Throws USAGE. */
export function checkTestnetOptions(options: TestnetOptions): void {
  checkOptions('startTestnet', Options, options);

  const isGiven = ([name, value]: [string, unknown]): boolean =>
    name === 'realTime' ? value === true : value !== undefined;
  const given = Object.entries(options)
    .filter(isGiven)
    .map(([name]) => name);

  const conflicts = [
    ['realTime', 'speed'],
    ['community', 'config'],
    ['community', 'prosumers'],
    ...given.filter((name) => !WITH_FROM.includes(name)).map((name) => ['from', name]),
  ];
  const pair = conflicts.find((names) => names.every((name) => given.includes(name)));
  if (pair !== undefined) throw usageError(`${pair[1]} cannot be used with ${pair[0]}`, 'omit one of them');
}

/** Throws the errors of those files. The studies and the community file's readers are loaded only when needed. */
export async function loadDescription(
  options: TestnetOptions,
  signal: AbortSignal,
): Promise<TestnetDescription> {
  const { community: given, policy, seed } = options;
  const choice: PolicyChoice = policy === undefined ? {} : policyChoiceOf(policy);
  if (choice.policyFile !== undefined) loadPolicyFile(choice.policyFile, '0').close();

  const community =
    given === undefined
      ? null
      : (await import('../../node/inputs/community/file/load.ts')).openCommunity(given, options).today;

  const description: TestnetDescription = {
    ...options,
    ...choice,
    preset: options.preset,
    seed: seed === undefined ? undefined : String(BigInt(seed)),
    config: readConfig(options.config),
    community,
    controller:
      options.controller === undefined
        ? undefined
        : chooseController(options.controller, options.controllerMember, memberNames(community?.plan)),
    priceOptions: pickReadOptions({ ...options, price: options.zone }),
    async prepareHomes(manifest) {
      if (!manifest.warmUpDays) return [];
      const { studyTestnet } = await import('../run/study.ts');
      return (await studyTestnet(manifest, description, signal)).models;
    },
  };
  return description;
}
