/** The public interface of a network's owner: it checks the arguments, and hides the internal types. */
import * as z from 'zod';
import { accountName } from '../../node/chain/protocol/accounts.ts';
import { MAX_KBIT_PER_SECOND } from '../../node/daemon/rpc/schema/dev.ts';
import { METERS, nodeFolder } from '../../node/inputs/community/folder.ts';
import { readToken } from '../../node/inputs/config/running-file.ts';
import { combineStatuses } from '../../node/outputs/reports/chain/check.ts';
import { usageError } from '../../node/platform/util/usage-error.ts';
import { raceSignal } from '../checks/patient-call.ts';
import { adminCall } from '../launcher/control.ts';
import { requireNode } from '../launcher/locate.ts';
import { advance } from '../network/advance.ts';
import { MAX_FLIPS } from '../network/corrupt.ts';
import { MAX_DELAY_MS, MAX_SKEW_MS } from '../network/faults.ts';
import type { Network } from '../network/network.ts';
import { listAddresses } from '../network/parts.ts';
import type { ScenarioNet, TestnetNode } from './interface.ts';

const Goal = z.union([
  z.strictObject({ steps: z.int().min(0) }),
  z.strictObject({ toStep: z.int().min(0) }).transform(({ toStep }) => ({ settledStep: toStep })),
  z.strictObject({ blocks: z.int().min(0) }),
  z.strictObject({ seconds: z.number().min(0) }),
]);
const Groups = z.array(z.array(z.string()));
const Direction = z.strictObject({ oneWay: z.boolean().default(false) });
const Delay = z.int().min(0).max(MAX_DELAY_MS).default(0);
const Slowness = z.strictObject({
  delayMs: Delay,
  jitterMs: Delay,
  kbitPerSecond: z.int().min(1).nullable().default(null),
});
const Width = z.strictObject({ kbitPerSecond: z.int().min(1).max(MAX_KBIT_PER_SECOND) });
const Links = z.array(z.tuple([z.string(), z.string()]));
const Offset = z.int().min(-MAX_SKEW_MS).max(MAX_SKEW_MS);
const Damage = z.strictObject({ bytes: z.int().min(1).max(MAX_FLIPS).default(1) });

/** JavaScript callers pass untyped values. Throws USAGE. */
export function parseArgument<T>(schema: z.ZodType<T>, value: unknown, example: string): T {
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;

  const { path, message } = parsed.error.issues[0]!;
  throw usageError(
    `invalid argument of ${example.split('(')[0]}(): ${[...path, message].join(': ')}`,
    `for example: net.${example}`,
  );
}

function inject<T>(network: Network, act: () => Promise<T>): Promise<T> {
  return network.perform(async () => {
    await network.watch().beforeFault();
    return act();
  });
}

function openNode(network: Network, given: string): TestnetNode {
  const { testnet, faults, start } = network;
  const { name, member } = requireNode(testnet, given);

  const call = async (method: string, params: unknown): Promise<unknown> => {
    // Stopping a miner is a fault like the others: it is reported, and undone with them.
    if (method === 'mining_stop' || method === 'mining_start') {
      return inject(network, () => faults.setMining(name, method === 'mining_start'));
    }

    start.signal.throwIfAborted();
    const send = adminCall(testnet, name) as (method: string, params: unknown) => Promise<unknown>;
    return raceSignal(send(method, params), start.signal);
  };

  return {
    name,
    url: listAddresses(testnet).find((address) => address.name === name)!.url,
    member: member === null ? null : accountName(member),
    get token() {
      return readToken(nodeFolder(testnet.dir, name)) ?? undefined;
    },
    call: call as TestnetNode['call'],
  };
}

/** `seed` chooses the bytes that `corrupt` damages. */
export function createHandle(network: Network, seed: bigint): ScenarioNet {
  const { testnet, faults } = network;
  const watch = network.watch();
  const findNode = (name: string): string => requireNode(testnet, name).name;
  const findProcess = (name: string): string => (name === METERS ? name : findNode(name));
  const run = async (act: () => Promise<unknown>): Promise<void> => void (await inject(network, act));
  const damaged: string[] = [];

  return {
    dir: testnet.dir,
    nodes: listAddresses(testnet).map(({ name, url }) => ({ name, url })),
    node: (name) => openNode(network, name),
    advance: (goal) =>
      network.takeTurn(() => advance(network, parseArgument(Goal, goal, 'advance({ steps: 2 })'))),
    partition: (groups, options = {}) =>
      run(async () => {
        const example = "partition([['n01', 'n02']], { oneWay: false })";
        const direction = parseArgument(Direction, options, example);
        const { silent } = await faults.partition(parseArgument(Groups, groups, example), direction);
        await faults.insist(silent);
      }),
    connect: (links) =>
      run(async () => {
        const pairs = parseArgument(Links, links, "connect([['n01', 'n02'], ['n02', 'n03']])");
        await faults.insist((await faults.connect(pairs)).silent);
      }),
    blackHole: (name) => run(() => faults.blackHole(findNode(name))),
    throttle: (name, options) =>
      run(() => {
        const { kbitPerSecond } = parseArgument(Width, options, "throttle('n04', { kbitPerSecond: 96 })");
        return faults.throttle(findNode(name), kbitPerSecond);
      }),
    heal: () => run(async () => faults.insist((await faults.heal()).silent)),
    slow: (name, options) =>
      run(() =>
        faults.slow(findNode(name), parseArgument(Slowness, options, "slow('n01', { delayMs: 300 })")),
      ),
    skew: (name, offsetMs) =>
      run(() => faults.skew(findNode(name), parseArgument(Offset, offsetMs, "skew('n01', 14_000)"))),
    kill: (name) => run(() => faults.kill(findProcess(name))),
    stop: (name) => run(() => faults.stop(findNode(name))),
    corrupt: (name, options = {}) =>
      run(async () => {
        const { bytes } = parseArgument(Damage, options, "corrupt('n01', { bytes: 4 })");
        await faults.corrupt(findNode(name), { seed: seed + BigInt(damaged.length), count: bytes });
        damaged.push(findNode(name));
      }),
    start: (name) =>
      run(() => faults.start(findProcess(name), { resync: damaged.includes(findProcess(name)) })),
    pause: (name) => run(() => faults.pause(findNode(name))),
    resume: (name) => run(() => faults.resume(findNode(name))),
    async check() {
      const { checks } = await network.takeTurn(watch.judge);

      return {
        status: combineStatuses(checks),
        checks: checks.map(({ name, status, ok, detail }) => ({ name, status, ok, detail })),
      };
    },
  };
}
