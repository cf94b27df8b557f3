/** Asks a testnet's homes what their controller did. */

import { basename } from 'node:path';
import type { Secret } from '../../node/daemon/rpc/client-guard.ts';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import { isControlled } from '../../node/inputs/community/controller-choice.ts';
import { isMinerOnly } from '../../node/inputs/community/manifest.ts';
import type { ControllerReport } from '../../node/outputs/reports/controller.ts';
import { sumBy } from '../../node/platform/util/sums.ts';
import { ignoreFailure, mapNodes } from '../checks/patient-call.ts';
import type { Watch } from './watch.ts';

interface ControlledRun extends Pick<Watch, 'testnet' | 'addresses' | 'measureController'> {
  readToken?: (name: string) => Secret | null;
}

const ANSWER_LIMIT_MS = 60_000;

/** Sums each home's tally since its node started; undefined without a controller. */
export async function askControllerReport(run: ControlledRun): Promise<ControllerReport | undefined> {
  const { manifest } = run.testnet;
  const { controller } = manifest;
  if (controller === undefined) return undefined;

  const homes = manifest.nodes.filter(
    (node) => !node.joined && isControlled(controller, node.member) && !isMinerOnly(node),
  );
  const asked = run.addresses.filter(({ name }) => homes.some((home) => home.name === name));
  const answers = await mapNodes(asked, async ({ name, url }) => {
    const call = callOf({ url, token: run.readToken?.(name) ?? null, timeoutMs: ANSWER_LIMIT_MS });
    // The report names a node that fails: it has stopped, or answers only its member.
    return (await call('prosumer_getDecisions', { kind: 'step', limit: 1 }).catch(ignoreFailure))?.controller;
  });

  const tallies = answers.filter((tally) => tally !== undefined);
  const faults = tallies.flatMap(({ firstFault }) => firstFault ?? []).sort((a, b) => a.step - b.step);
  return {
    name: tallies[0]?.name ?? basename(controller.file),
    calls: sumBy(tallies, ({ calls }) => calls),
    changed: sumBy(tallies, ({ changed }) => changed),
    limited: sumBy(tallies, ({ limited }) => limited),
    fallbacks: sumBy(tallies, ({ fallbacks }) => fallbacks),
    firstFault: faults[0] ?? null,
    unitWarning: tallies.find(({ unitWarning }) => unitWarning !== undefined)?.unitWarning,
    silentNodes: asked.filter((_, i) => answers[i] === undefined).map(({ name }) => name),
    effect: (await run.measureController?.(manifest)) ?? null,
  };
}
