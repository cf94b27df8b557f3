/** Chooses a scenario's testnet and clock. What cannot run is refused before anything is written. */
import { dirname, resolve } from 'node:path';
import { readManifest } from '../../node/inputs/community/manifest-file.ts';
import { findBuild } from '../../node/platform/files/node-script.ts';
import { usageError } from '../../node/platform/util/usage-error.ts';
import { VERSION } from '../../node/platform/util/version.ts';
import { type Build, prepareBuild, requireFit } from '../launcher/builds.ts';
import type { StartOptions } from '../launcher/launcher.ts';
import { currentTestnet } from '../launcher/locate.ts';
import { readPacedMark } from '../launcher/paced-mark.ts';
import { runningNodes, type Testnet, writeChosenBuild } from '../launcher/state.ts';
import { type Opened, openTestnet } from '../launcher/up.ts';
import { BACKDATE_MS, type Pacing } from '../network/clock/clock.ts';
import { listRunning } from '../network/parts.ts';
import { planTestnet } from '../setup/description.ts';
import type { ChaosContext, Scenario, StormOptions } from './scenario.ts';
import { chooseProsumers, readIntactManifest } from './storm/network.ts';
import { checkNewTestnet, checkNodes, type Plan } from './storm/plan.ts';

export interface ChaosOptions
  extends StormOptions,
    Pick<ChaosContext, 'seed' | 'minutes' | 'kills' | 'quick' | 'fromBuild'> {
  /** A running testnet here is reused and left running; otherwise one is created here, or in a new folder. */
  dir: string | undefined;
  /** The size of a new testnet; default: that of the plan, or of the preset. */
  miners?: number | undefined;
  prosumers?: number | undefined;
  start: Omit<StartOptions, 'bound' | 'onProgress'>;
}

export interface Setup {
  testnet: Testnet;
  /** The opened testnet, ready to launch; null if it runs already. */
  opened: Opened | null;
  pacing: Pacing | null;
  /** The options, completed with the defaults for this testnet. */
  options: ChaosOptions;
}

type Print = (text: string) => void;

function findRunning(dir: string | null | undefined, read: typeof readManifest): Testnet | null {
  const manifest = dir ? read(dir) : null;
  if (!dir || manifest === null || runningNodes(resolve(dir), manifest).size === 0) return null;
  return { dir: resolve(dir), manifest };
}

export function isCurrentTestnetRunning(): boolean {
  return findRunning(currentTestnet(), readIntactManifest) !== null;
}

function chooseClock({ name, pacing }: Scenario, options: ChaosOptions): Plan['clock'] {
  const { clock, plan, dir, fromBuild } = options;
  if (pacing === 'never' && clock === 'paced')
    throw usageError(`${name} runs only in real time`, 'omit --paced');

  if (fromBuild !== undefined && fromBuild.version !== VERSION) return clock ?? 'real-time';

  // A paced genesis lies in the past, and the user may resume a folder of their own.
  return clock ?? plan?.clock ?? (pacing === undefined && dir === undefined ? 'paced' : 'real-time');
}

function adoptTestnet(testnet: Testnet, options: ChaosOptions): Setup {
  // The checks would judge a chain that lies in the past by the system clock.
  if (readPacedMark(testnet.dir) !== null) {
    throw usageError(
      `the testnet in ${testnet.dir} is paced, and a scenario cannot control its clock`,
      'omit --dir, or name a testnet that was started without --paced and --single-process',
    );
  }

  const { miners, prosumers, clock = 'real-time', plan } = options;
  if ((miners ?? prosumers) !== undefined || clock !== 'real-time') {
    throw usageError(
      `the testnet in ${testnet.dir} is running, so its size and clock are fixed`,
      'omit --miners, --prosumers, --paced and --single-process, or choose a new --dir',
    );
  }

  if (options.fromBuild !== undefined) {
    throw usageError(
      `the testnet in ${testnet.dir} is running, so it cannot begin on another build`,
      'omit --from-build, or choose a new --dir',
    );
  }

  const names = listRunning(testnet).map(({ name }) => name);
  if (plan) checkNodes(plan, names);
  return { testnet, opened: null, pacing: null, options };
}

/** Checks and rebuilds the build that an upgrade begins on. Throws USAGE, BUILD_MISSING. */
async function prepareFirstBuild(build: Build, clock: Plan['clock'], print: Print): Promise<void> {
  if (build.root === dirname(findBuild())) {
    throw usageError(
      `--from-build names this build, in ${build.root}`,
      'name another checkout or installed package, or omit it',
    );
  }

  requireFit(build, { isPaced: clock !== 'real-time', isSingleProcess: clock === 'single-process' });
  await prepareBuild(build, print);
}

async function createTestnet(scenario: Scenario, options: ChaosOptions, print: Print): Promise<Setup> {
  const { dir, plan, fromBuild, writes = true } = options;
  if (plan) checkNewTestnet(plan, options);

  const clock = chooseClock(scenario, options);
  const description = {
    preset: plan?.preset,
    seed: plan?.testnetSeed ?? String(options.seed),
    miners: options.miners ?? plan?.miners,
    prosumers: options.prosumers ?? (plan && chooseProsumers(plan, print)),
  };

  const { nodes } = await planTestnet(description, { timeMs: Date.now() });
  if (scenario.needs?.isMet(nodes) === false)
    throw usageError(`${scenario.name} needs ${scenario.needs.text}`, 'raise --miners, or omit it');

  const names = nodes.map(({ name }) => name);
  if (plan) checkNodes(plan, names);
  if (plan?.fromFile) {
    print("warning: the plan's testnet came from a file, so this one has other homes and roles");
    print('To replay it there, start that testnet and add --dir DIR --writes');
  }

  if (fromBuild) await prepareFirstBuild(fromBuild, clock, print);

  const pacing =
    clock === 'real-time' ? null : { speed: Infinity, singleProcess: clock === 'single-process' };
  const opened = await openTestnet({ ...description, ...pacing, dir, backdateMs: BACKDATE_MS, fresh: true });
  if (fromBuild) for (const name of names) writeChosenBuild(opened.testnet.dir, name, fromBuild.root);
  return { testnet: opened.testnet, opened, pacing, options: { ...options, clock, writes } };
}

/** Finds the running testnet, or writes the folders of a new one. Throws USAGE, SCENARIO_FILE, TESTNET_EXISTS. */
export async function setUpTestnet(scenario: Scenario, options: ChaosOptions, print: Print): Promise<Setup> {
  const running = findRunning(options.dir, readManifest);
  return running === null ? createTestnet(scenario, options, print) : adoptTestnet(running, options);
}
