/** Sets each option of the table through each interface that takes it, and looks at what the run receives. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { run } from '../../node/cli/testing/served-chain.ts';
import { listOptions, type NamedOption, spellFlag } from '../../node/inputs/community/run-option-lists.ts';
import { simulate } from '../../node/library/simulate.ts';
import { IS_WINDOWS } from '../../node/platform/util/testing/platform.ts';
import { composeFiles } from '../../scripts/deploy/files.ts';
import { readYaml } from '../deploy/compose/testing/yaml.ts';
import { launchKit } from '../kit/launch.ts';
import { describeChanges, describeGivenChanges, listSettings } from './description.ts';

/** Each run ends where its work would begin, and leaves its input here. */
const { received, stop, plugIn } = vi.hoisted(() => {
  const received = { input: undefined, isOpen: false };
  const stop = (input) => {
    received.input = input;
    throw new Error('arrived');
  };
  return { received, stop, plugIn: (source) => ({ source, close() {} }) };
});

vi.mock('./description.ts', async (load) => {
  const real = await load();
  const planTestnet = async (description, origin) => {
    const manifest = await real.planTestnet(description, origin);
    return received.isOpen ? stop({ description, manifest }) : manifest;
  };
  return { ...real, planTestnet };
});
vi.mock('../../node/lab/studies/market/simulate.ts', () => ({
  simulateMarket: async (input) => stop({ ...input, marketOnly: true }),
}));
vi.mock('../../node/lab/studies/community/run.ts', () => ({
  simulateCommunity: async (input) => stop({ ...input, marketOnly: false }),
}));
vi.mock('../../node/lab/studies/compare/run.ts', async (load) => ({
  ...(await load()),
  runComparison: stop,
}));
vi.mock('../../node/lab/studies/objectives/compare.ts', () => ({ compareObjectives: stop }));
vi.mock('../../node/daemon/roles/member/controller-file.ts', () => ({ loadController: plugIn }));
vi.mock('../../node/daemon/roles/member/strategy-file.ts', () => ({ loadSimulatedStrategy: plugIn }));
// One price file serves for every format.
vi.mock('../../node/inputs/feeds/wholesale/load.ts', async (load) => {
  const real = await load();
  return { ...real, loadWholesaleFile: (file) => real.loadWholesaleFile(file, {}) };
});

const home = mkdtempSync(join(tmpdir(), 'wattmesh-options-'));
// A bare "up" would otherwise resume the developer's own testnet.
vi.stubEnv('XDG_STATE_HOME', join(home, 'state'));
afterAll(() => rmSync(home, { recursive: true }));

function writeFile(name: string, text: string): string {
  writeFileSync(join(home, name), text);
  return join(home, name);
}

const hours = Array.from({ length: 120 }, (_, i) => new Date(Date.UTC(2025, 7, 14, i)).toISOString());
const CONFIG = '{ "hours": 5 }';
const COMMUNITY = {
  name: 'Lane',
  timeZone: 'UTC',
  location: { latitude: 45, longitude: 7 },
  period: { from: '2025-08-15', to: '2025-08-15' },
  tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.1 },
  members: [{ name: 'A', home: { residents: 1 } }],
  variants: [{ name: 'More', addMembers: [{ name: 'B', home: { residents: 1 } }] }],
};
const ending = (name: string) => expect.stringContaining(name);
const priceFormat = (key: string, value: string) => ({
  value,
  manifest: { prices: { [key]: value } },
  study: { prices: { source: { [key]: value } } },
});

/** Values for the options that take no arbitrary one, and where they arrive if not under their own name. */
const SAMPLES = {
  preset: { value: 'pilot-15min' },
  date: { value: '2025-08-16' },
  dir: { value: join(home, 'net') },
  out: { value: join(home, 'other') },
  marketOnly: { with: { marketOnly: undefined } },
  config: {
    value: writeFile('config.json', CONFIG),
    manifest: { config: CONFIG },
    study: { config: CONFIG },
  },
  community: {
    value: writeFile('community.json5', JSON.stringify(COMMUNITY)),
    manifest: { community: { file: { name: 'Lane' } } },
    study: { community: { plan: { file: { name: 'Lane' } } } },
  },
  variant: { value: 'More', study: { community: { plan: { file: { name: 'Lane: More' } } } } },
  prosumers: { value: 11, manifest: { nodes: { length: 21 } }, study: { members: 11 } },
  policy: {
    value: 'maximum-chaos',
    manifest: { objective: 'maximum-chaos' },
    study: { objective: 'maximum-chaos' },
  },
  // The baseline runs first.
  baseline: {
    value: 'full',
    with: { marketOnly: false, policy: 'maximise-p2p' },
    study: { objective: 'none' },
  },
  strategy: {
    value: 's.mjs',
    with: { marketOnly: false },
    study: { strategy: { use: { source: { path: 's.mjs' } } } },
  },
  strategyMember: { value: 'p-0003', with: { marketOnly: false }, study: { strategy: { member: 3 } } },
  controller: {
    value: writeFile('controller.mjs', 'export default {};'),
    manifest: { controller: { file: ending('controller.mjs') } },
    study: { controller: { file: ending('controller.mjs') } },
  },
  controllerMember: {
    value: ['p-0003'],
    manifest: { controller: { members: [3] } },
    study: { controller: { members: [3] } },
  },
  prices: {
    value: writeFile('prices.csv', `time,price (EUR/MWh)\n${hours.map((hour) => `${hour},100\n`).join('')}`),
    with: { date: '2025-08-15' },
    manifest: { prices: { file: ending('prices.csv') } },
    study: { prices: { source: { file: ending('prices.csv') } } },
  },
  zone: priceFormat('price', 'NORD'),
  priceTimeZone: priceFormat('priceTimeZone', 'Europe/Berlin'),
};

function chooseValues({ type, choices, min = 0 }: NamedOption): unknown[] {
  if (choices) return [choices[1]];
  return { boolean: [true, false], string: ["it's"], list: [['a']], seed: ['7'] }[type] ?? [min + 3];
}

/** One case for each option and value: the options to give, with those that it needs, and the expected input. */
function listCases(taker) {
  const options = listOptions(taker);
  const listNeeded = (name?: string) => {
    if (name === undefined) return {};
    const { value = true, with: others } = SAMPLES[name] ?? {};
    return { ...others, [name]: value };
  };

  return options.flatMap((option) => {
    const { name, needs } = option;
    return (SAMPLES[name]?.value ? [SAMPLES[name].value] : chooseValues(option)).map((value) => {
      const sample = SAMPLES[name] ?? (needs === 'prices' ? priceFormat(name, value) : {});
      const given = { ...listNeeded(needs), ...sample.with, [name]: value };
      const { manifest = { [name]: value }, study = { [name]: value } } = sample;
      const isStored = option.takenBy.includes('testnet folder') && option.stored !== 'none';
      const testnet = isStored ? { manifest } : { description: { [name]: value } };
      return { name, value, option, given, testnet, study, isStored };
    });
  });
}

function listFlags(given: object): string[] {
  return Object.entries(given).flatMap(([name, value]) =>
    [value ?? []].flat().map((each) => `--${spellFlag(name)}=${each}`),
  );
}

/** What `start` hands to the run. */
async function receive(start: () => Promise<unknown>) {
  Object.assign(received, { input: undefined, isOpen: true });
  const ended = await start().catch((error) => error.message);
  received.isOpen = false;
  expect(received.input, JSON.stringify(ended)).toBeDefined();
  return received.input;
}

const FOLDER = ['--genesis-time=2030-01-01T00:00Z', '--hosts=n{nn}', '--all', `--out=${join(home, 'all')}`];
const planFolder = (given) => receive(() => run('testnet', 'folder', ...FOLDER, ...listFlags(given)));

/** Runs the first command of a container, whose files are in the test's folder instead. */
function runInContainer(script: string) {
  const command = script.split(' && ')[0]!.replace(/\/(inputs\/\w+|etc\/wattmesh|data)\//g, `${home}/`);
  const env = { PATH: process.env.PATH, WATTMESH_GENESIS_TIME: '2030-01-01T00:00Z' };
  const words = execFileSync('sh', ['-c', `printf '%s\\n' ${command}`], { env, encoding: 'utf8' });
  return receive(() => run(...words.trim().split('\n').slice(1)));
}

describe('a testnet', () => {
  for (const command of ['run', 'up']) {
    it.each(listCases(`testnet ${command}`))(`gets $name $value from testnet ${command}`, async (one) => {
      const input = await receive(() => run('testnet', command, ...listFlags(one.given)));
      expect(input).toMatchObject(one.testnet);
    });
  }

  it.each(listCases('startTestnet'))('gets $name $value from the kit', async ({ given, testnet }) => {
    expect(await receive(() => launchKit(given, new AbortController().signal))).toMatchObject(testnet);
  });

  const described = listCases('testnet folder');

  it.each(described)('gets $name $value from testnet folder', async ({ given, testnet }) => {
    expect(await planFolder(given)).toMatchObject(testnet);
  });

  it.each(described.filter(({ isStored }) => isStored))('notices another $name than $value', async (one) => {
    const { name, value, option, given } = one;
    const existing = await planFolder({ ...given, [name]: option.type === 'boolean' ? !value : undefined });
    const { description, manifest } = await planFolder(given);

    const flag = option.needs === 'prices' ? '--prices' : `--${spellFlag(name)}`;
    const named = expect.stringMatching(`^${flag}( |$)`);
    expect(describeChanges(listSettings(existing.manifest), listSettings(manifest))).toContainEqual(named);
    expect(await describeGivenChanges(description, existing.manifest)).toContainEqual(named);
    expect(await describeGivenChanges(description, manifest)).toEqual([]);
  });

  it.skipIf(IS_WINDOWS).each(described)('gets $name $value from Compose (needs sh)', async (one) => {
    const flags = Object.entries(one.given).map(([name, value]) => [spellFlag(name), String(value)]);
    const [{ services }] = readYaml((await composeFiles(Object.fromEntries(flags))).get('compose.yaml')!);

    expect(await runInContainer(services.meters.command.at(-1).replaceAll('$$', '$'))).toMatchObject(
      one.testnet,
    );
  });

  const hasHelm = !IS_WINDOWS && spawnSync('helm', ['version']).status === 0;
  it.skipIf(!hasHelm).each(described)('gets $name $value from Helm (needs helm)', async (one) => {
    const community = { genesisTime: '2030-01-01T00:00Z', priceOptions: {} };
    const values = { community, miners: {}, prosumers: {} };
    for (const { name, needs, file } of listOptions('testnet folder').filter(
      ({ name }) => name in one.given,
    )) {
      const value = one.given[name];
      if (name === 'miners') values.miners.count = value;
      else if (needs === 'prices') community.priceOptions[spellFlag(name)] = value;
      else if (file === undefined || name === 'policy') community[name] = value;
      else community[name === 'community' ? 'file' : name] = readFileSync(value, 'utf8');
    }
    if (community.file ?? community.config)
      Object.assign(values, { miners: { count: 10 }, prosumers: { count: 0 } });

    const chart = resolve(import.meta.dirname, '../deploy/helm/wattmesh');
    const argv = ['template', 'lane', chart, '--kube-version', '1.31.0', '--values', '-'];
    const resources = readYaml(
      execFileSync('helm', argv, { input: JSON.stringify(values), encoding: 'utf8' }),
    );
    const find = (kind, name) => resources.find((each) => each?.kind === kind && each.metadata.name === name);

    for (const [name, text] of Object.entries(find('ConfigMap', 'lane-files').data))
      expect(text).toBe(readFileSync(join(home, name), 'utf8'));
    const [script] = find('StatefulSet', 'lane-meters').spec.template.spec.containers[0].args;
    expect(await runInContainer(script)).toMatchObject(one.testnet);
  });
});

describe('a study', () => {
  const base = { preset: 'demo', out: join(home, 'out') };

  it.each(listCases('simulate'))('gets $name $value from simulate()', async ({ given, study }) => {
    expect(await receive(() => simulate({ ...base, ...given }))).toMatchObject(study);
  });

  for (const command of ['run', 'compare', 'objectives']) {
    it.each(listCases(`simulate ${command}`))(`gets $name $value from simulate ${command}`, async (one) => {
      // A full simulation is the command's default.
      const given = { ...base, ...one.given, marketOnly: one.given.marketOnly || undefined };
      const flags = listFlags(command === 'objectives' ? { ...given, out: undefined } : given);
      expect(await receive(() => run('simulate', command, ...flags))).toMatchObject(one.study);
    });
  }
});

describe('an option without effect', () => {
  it.each([
    [{ forecast: 'own', marketOnly: false }, 'forecast needs marketOnly'],
    [{ strategy: 's.mjs' }, 'strategy cannot be used with marketOnly'],
    [{ zone: 'NORD' }, 'zone needs prices'],
    [{ miners: 3 }, 'miners'],
  ])('%j is refused by simulate()', async (given, text) => {
    await expect(simulate(given)).rejects.toMatchObject({ code: 'USAGE', message: ending(text) });
  });

  it.each([
    ['--no-market-only --battery greedy', '--battery has no effect with --no-market-only', {}],
    ['--steps', '--steps has no effect without a value', { steps: undefined }],
    ['--market-only --sizing hedged --sizing point', 'more than once; using point', { sizing: 'point' }],
  ])('%s, which releases accepted, gets a warning', async (flags, warning, expected) => {
    let err = '';
    const input = await receive(async () => {
      ({ err } = await run('simulate', 'run', '--preset=demo', `--out=${home}`, ...flags.split(' ')));
    });
    expect([input, err]).toMatchObject([expected, ending(warning)]);
  });

  it('is refused by the kit if it has a zone without prices', async () => {
    await expect(launchKit({ zone: 'NORD' }, new AbortController().signal)).rejects.toThrow(
      'zone needs prices',
    );
  });

  it('does not include an empty --dir', async () => {
    const input = await receive(() => run('testnet', 'run', '--dir', ''));
    expect(input.description.dir).toBe('');
  });
});
