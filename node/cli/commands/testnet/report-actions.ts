/** Implements `testnet report`; loaded on demand. */

import { resolve } from 'node:path';
import { findTestnet } from '../../../../testnet/launcher/state.ts';
import { describeOutage, listRunning } from '../../../../testnet/network/parts.ts';
import { reportTestnet } from '../../../../testnet/run/remote.ts';
import { presetOf } from '../../../inputs/community/configured.ts';
import type { Manifest } from '../../../inputs/community/manifest.ts';
import { loadRunPrices } from '../../../inputs/community/prices.ts';
import { pickReadOptions } from '../../../inputs/feeds/wholesale/options.ts';
import { makeOutFolder } from '../../../lab/studies/market/files.ts';
import { startCompanionStudy } from '../../../lab/studies/objectives/companion.ts';
import { checkPolicy, loadCommunityOption } from '../../../library/run-files.ts';
import { mergeInconclusive, requirePassed } from '../../../outputs/reports/chain/check.ts';
import type { Summary } from '../../../outputs/reports/chain/summary.ts';
import { describeNodeRun } from '../../../outputs/reports/closing.ts';
import type { PolicyEffect } from '../../../outputs/reports/effect.ts';
import { policyWarnings } from '../../../outputs/reports/policy.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { withInterrupt } from '../../interrupt.ts';
import { checkAddress, checkCount, type TestnetArguments } from '../../options.ts';
import { printJson, printLine, printNote, printWarning } from '../../output.ts';
import { type ChosenOptions, printEnding } from '../../run-ending.ts';
import { writeReport } from '../report/actions.ts';

interface ReportArguments extends TestnetArguments {
  url: string | undefined;
  steps: number | undefined;
  all: boolean | undefined;
  out: string | undefined;
  waitSeconds: number | undefined;
  community: string | undefined;
  policy: string | undefined;
  prices: string | undefined;
  verbose: boolean;
}

/** Where to ask and to write, and the local files of the policy and the prices. A remote node's paths are never opened. */
interface Target {
  url: string;
  out: string;
  localDir?: string;
  community?: Manifest['community'];
  policyFile: string | undefined;
  prices: string | undefined;
}

/** Throws USAGE, POLICY_FILE, and the codes of `findTestnet`. */
function chooseTarget({ url, dir: given, out, policy, prices }: ReportArguments): Target {
  if (url !== undefined) {
    checkAddress(url, 'omit them: the report only reads');
    if (!/^https?:\/\//.test(url) || !URL.canParse(url))
      throw usageError(`invalid --url ${url}`, 'use http://HOST:PORT');
    const { policyFile } = checkPolicy(policy);
    return { url, out: out ?? 'testnet-report', policyFile: policyFile && resolve(policyFile), prices };
  }

  const testnet = findTestnet(given);
  const node = listRunning(testnet).find(({ isLight }) => !isLight);
  if (node === undefined) {
    const { message, remedy } = describeOutage(testnet);
    throw usageError(message, remedy);
  }

  const { dir, manifest } = testnet;
  const { community, policyFile, prices: source } = manifest;
  return {
    url: node.url,
    out: out ?? dir,
    localDir: dir,
    community,
    policyFile,
    prices: source?.file,
  };
}

/** Null, with a note, if an input of the study is not on this machine. */
async function measureEffect(
  manifest: Manifest,
  { policyFile, prices: file, steps }: Target & { steps: number },
  signal: AbortSignal,
): Promise<PolicyEffect | null> {
  if (manifest.community) {
    printNote(`note: the policy's effect is not estimated; for a community file, "testnet run" does that`);
    return null;
  }

  if (manifest.controller) {
    printNote(`note: no effect is estimated; with a controller, "testnet run" does that`);
    return null;
  }

  const lacking = [
    ...(manifest.policyFile && !policyFile ? ['--policy FILE'] : []),
    ...(manifest.prices && !file ? ['--prices FILE'] : []),
  ];
  if (lacking.length > 0) {
    printNote(`note: the policy's effect is not estimated; that needs ${lacking.join(' and ')}`);
    return null;
  }

  const { config, nodesPerProcess, nodes, prices: source } = manifest;
  const priced = source && { prices: file, date: source.date, priceOptions: pickReadOptions(source) };
  const prices = await loadRunPrices(presetOf(manifest), { ...priced, config, steps });
  const prosumers = nodes.filter(({ roles }) => roles.includes('light')).length;
  const light = prosumers === 0 ? null : { nodesPerProcess, prosumers };

  const choice = {
    ...manifest,
    community: null,
    policyFile: manifest.policyFile && policyFile,
    prices,
    light,
    steps,
  };
  return (await startCompanionStudy(choice, signal)).measureEffect();
}

interface Conclusion extends Pick<ReportArguments, 'json' | 'verbose'> {
  dir: string;
  options: ChosenOptions | null;
  explore?: string | undefined;
  remedy: string;
}

/** Writes the page and prints the summary. Throws CHECK_FAILED with the remedy if a check failed. */
export function concludeRun(summary: Summary, conclusion: Conclusion): void {
  const { dir, json, remedy } = conclusion;
  const page = summary.outcome && writeReport({ folder: dir });

  (json ? printNote : printLine)('');
  printEnding(summary, { ...conclusion, market: describeNodeRun(summary), report: page });
  policyWarnings(summary.customPolicy).forEach(printWarning);
  if (json) printJson(summary);

  requirePassed(mergeInconclusive(summary.checks), remedy);
}

export async function report(args: ReportArguments): Promise<void> {
  const steps = checkCount(args.steps, '--steps');
  const waitSeconds = checkCount(args.waitSeconds, '--wait-seconds', 0);
  const target = chooseTarget(args);
  if (Array.isArray(args.community)) throw usageError('--community is given more than once', 'give one file');
  const copy = await loadCommunityOption({ community: args.community, prices: args.prices }, printWarning);
  const dir = makeOutFolder(target.out);

  const { summary, stall } = await withInterrupt((signal) =>
    reportTestnet({
      url: target.url,
      localDir: target.localDir,
      community: copy?.plan ?? target.community,
      feeder: copy?.feeder,
      all: args.all,
      steps,
      dir,
      waitMs: waitSeconds && 1000 * waitSeconds,
      signal,
      output: { line: args.json ? printNote : printLine, isVerbose: args.verbose },
      policyFile: target.policyFile,
      prices: target.prices ?? copy?.prices?.file,
      measureEffect: (manifest, reported) => measureEffect(manifest, { ...target, steps: reported }, signal),
    }),
  );
  concludeRun(summary, { ...args, dir, options: null, remedy: stall?.remedy ?? "read the nodes' logs" });
}
