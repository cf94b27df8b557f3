/** The scenarios of `testnet chaos`. */
import { WattmeshError } from '../../../node/platform/util/errors.ts';
import type { Scenario } from '../scenario.ts';
import { byzantinePeer } from './byzantine.ts';
import { corruptAndHeal, killMinority, killNineOfTen, rollingRestart } from './kills.ts';
import { hashrateShock, pauseMiner, splitInHalves } from './links.ts';
import { longSplit } from './long-split.ts';
import { storm } from './storm.ts';

export const SCENARIOS: readonly Scenario[] = [
  killMinority,
  killNineOfTen,
  rollingRestart,
  splitInHalves,
  longSplit,
  pauseMiner,
  corruptAndHeal,
  hashrateShock,
  byzantinePeer,
  storm,
];

/** Finds a scenario. Throws SCENARIO_NOT_FOUND, listing the available ones. */
export function requireScenario(name: string): Scenario {
  const scenario = SCENARIOS.find((known) => known.name === name);
  if (scenario !== undefined) return scenario;
  const names = SCENARIOS.map((known) => known.name);
  throw new WattmeshError({
    code: 'SCENARIO_NOT_FOUND',
    message: `unknown scenario "${name}"`,
    remedy: `choose one of: ${names.join(', ')}`,
    details: { scenario: name, scenarios: names },
  });
}
