/** Runs a member in two futures that diverge at an instant: its decisions before that instant must be identical. */
import { setImmediate } from 'node:timers/promises';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { type HeaderNode, marketClockMs } from '../../../chain/consensus/header-chain.ts';
import { createTestChain, mineBlock } from '../../../chain/consensus/testing/helpers.ts';
import type { Core } from '../../../chain/core/node.ts';
import {
  accountSigner,
  meterSigner,
  oracleSigner,
  testVerifier,
} from '../../../chain/market/testing/helpers.ts';
import { calendarMs, deliveryStartMs } from '../../../chain/market/windows.ts';
import { type Signer, transactionMessage } from '../../../chain/protocol/signing.ts';
import type { Transaction, TransactionBody } from '../../../chain/protocol/types.ts';
import type { TipNotice } from '../../../daemon/roles/member/market-events.ts';
import { createMemberServices } from '../../../daemon/roles/member/member-services.ts';
import { homeOf } from '../../../daemon/roles/metering/household-meter.ts';
import { calendarNow, type Metering } from '../../../daemon/roles/metering/metering.ts';
import { createTestReadings } from '../../../daemon/roles/metering/testing/readings.ts';
import { createOracle } from '../../../daemon/roles/oracle/oracle.ts';
import { expectedLoadW } from '../../../home/forecast/load-profile.ts';
import { clearSkyPvW } from '../../../home/forecast/solar.ts';
import { createHomeMeter } from '../../../home/household/home/meter.ts';
import type { HomeFigures } from '../../../home/metering/home-link.ts';
import { NodeConfig } from '../../../inputs/config/node-config.ts';
import { createClearness } from '../../../inputs/feeds/clearness.ts';
import { createClimate } from '../../../inputs/feeds/climate.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { centralEuropeanTime } from '../../../platform/util/calendar.ts';

/** When the futures diverge, calendar time in UTC ms. */
const other = vi.hoisted(() => ({
  homesFromMs: Number.POSITIVE_INFINITY,
  feedsFromMs: Number.POSITIVE_INFINITY,
}));

vi.mock('../../../inputs/feeds/clearness.ts', async (load) => {
  const real = await load<typeof import('../../../inputs/feeds/clearness.ts')>();
  const createClearness: typeof real.createClearness = (seed) => {
    const { clearnessBpsAt } = real.createClearness(seed);
    return { clearnessBpsAt: (at) => (at < other.homesFromMs ? clearnessBpsAt(at) : 300) };
  };
  return { ...real, createClearness };
});
vi.mock('../../../inputs/feeds/climate.ts', async (load) => {
  const real = await load<typeof import('../../../inputs/feeds/climate.ts')>();
  const createClimate: typeof real.createClimate = (seed) => {
    const { temperatureAt } = real.createClimate(seed);
    return { temperatureAt: (at) => temperatureAt(at) - (at < other.feedsFromMs ? 0 : 2000) };
  };
  return { ...real, createClimate };
});
vi.mock('../../../inputs/feeds/synthetic-year.ts', async (load) => {
  const real = await load<typeof import('../../../inputs/feeds/synthetic-year.ts')>();
  const createSyntheticYear: typeof real.createSyntheticYear = (seed) => {
    const year = real.createSyntheticYear(seed);
    return { ...year, at: (at) => year.at(at)! * (at < other.feedsFromMs ? 1 : 3) };
  };
  return { ...real, createSyntheticYear };
});
vi.mock('../../../home/household/household.ts', async (load) => {
  const real = await load<typeof import('../../../home/household/household.ts')>();
  const createHousehold: typeof real.createHousehold = (options, world) => {
    const house = real.createHousehold(options, world);
    return {
      ...house,
      deliver(interval, guide) {
        const delivery = house.deliver(interval, guide);
        const moreWh = interval.startMs < other.homesFromMs ? 0 : 1500;
        return { ...delivery, loadWh: delivery.loadWh + moreWh };
      },
    };
  };
  return { ...real, createHousehold };
});

beforeAll(async () => void (await installHasher()));

const OWN = 1;
const STEPS = 9;
/** The step in which the futures diverge. */
const CUT = 5;
const BLOCKS_PER_STEP = 3;
/** Calendar time. */
const READ_EVERY_MS = 600_000;

const { rules, genesisNode, genesisState } = createTestChain();
const { genesis, genesisRoot } = rules;

const config = NodeConfig.parse({
  name: 'n01',
  roles: [],
  member: OWN,
  p2p: { port: 0 },
  rpc: { port: 0 },
  mining: {},
  log: {},
  feeds: { seed: '7' },
  household: { seed: '3', knowsPast: true, negotiation: 'off' },
});

interface Moment {
  readonly clockMs: number;
  /** All that the member has decided and sent until then. */
  readonly known: string;
}

/** The member's home as a separate process; its messages arrive at once. `isOpen`: it reports more than its meter. */
function createMeteredHome({ isOpen }: { isOpen: boolean }) {
  const { latitudeMicroDeg, longitudeMicroDeg, ...home } = homeOf(genesis.members[OWN]!);
  const location = { latitudeMicroDeg, longitudeMicroDeg };
  const { clearnessBpsAt } = createClearness(7n);
  const { temperatureAt } = createClimate(7n);
  const world = { expectedLoadW, clearSkyPvW, localTime: centralEuropeanTime, clearnessBpsAt, temperatureAt };
  const meter = createHomeMeter({ ...home, location, seed: 3n }, world, calendarMs(genesis, 0));
  const { metering: parts, add } = createTestReadings();
  let onHome = (_: HomeFigures) => {};
  let nextMs = calendarMs(genesis, 0);
  const metering = {
    meterId: 'm1',
    ...parts,
    admit() {},
    nowMs: () => nextMs,
    onReading: parts.store.onStored,
    guideBattery: meter.bound,
    onHome(listener: typeof onHome) {
      onHome = listener;
      return () => {};
    },
  } as unknown as Metering;
  return {
    metering,
    publishUntil(untilMs: number): void {
      for (; nextMs <= untilMs; nextMs += READ_EVERY_MS) {
        const { importWh, exportWh, gridW: powerW, loadWh, pvW, pvWh, storedWh } = meter.readAt(nextMs);
        const moreWh = Math.floor((Math.max(0, nextMs - other.homesFromMs) * 1500) / 3_600_000);
        const times = { atMs: nextMs, receivedMs: nextMs };
        if (isOpen) onHome({ atMs: nextMs, loadWh: loadWh + moreWh, pvWh, storedWh });
        const registers = { importWh: importWh + moreWh, exportWh };
        add({ meterId: 'm1', ...times, ...registers, powerW, pvW, attested: true });
      }
    },
  };
}

/** The daemon's own member and oracles on a chain of honest miners. */
async function live(home: ReturnType<typeof createMeteredHome> | null): Promise<Moment[]> {
  let node: HeaderNode = genesisNode;
  let state = genesisState;
  const executions = new Map<string, ReturnType<typeof mineBlock>['execution']>();
  const core = {
    clockMs: () => marketClockMs(node),
    mempool: { list: () => [] },
    chain: {
      tip: () => node,
      execution: ({ idHex }: HeaderNode) => executions.get(idHex) ?? { state },
      rules,
    },
  } as unknown as Core;
  const sign = (signer: Signer, body: TransactionBody): Transaction => ({
    body,
    signatures: [signer.sign(transactionMessage(genesisRoot, body))],
  });
  const submitted: Transaction[] = [];
  const services = createMemberServices({
    config,
    genesis,
    verifier: testVerifier,
    core: () => core,
    metering: home?.metering,
    submit: (transactions) => void submitted.push(...transactions),
    keys: { account: accountSigner(OWN), meter: meterSigner(OWN), oracle: null },
    file: { load: () => null, save: () => {} },
    ports: {
      self: () => ({ peerId: 'own', addresses: [] }),
      publish: () => {},
      send: () => {},
      nowMs: () => marketClockMs(node),
    },
  });
  const oracles = genesis.oracles.map((_, oracle) => createOracle(config, genesis, oracle));
  const sent: Transaction[] = [];
  const moments: Moment[] = [];
  const spacingMs = genesis.params.stepMs / BLOCKS_PER_STEP;
  let waiting: Transaction[] = [];
  while (marketClockMs(node) < deliveryStartMs(genesis, STEPS)) {
    const timestampMs = node.timestampMs + spacingMs;
    const mined = mineBlock(
      rules,
      { parent: node, state, timestampMs, author: (node.height + 1) % 10 },
      waiting,
    );
    node = mined.node;
    state = mined.execution.state;
    executions.set(node.idHex, mined.execution);
    const { block, execution } = mined;
    const notice = { type: 'tip', connected: [{ node, block, execution }], disconnected: [] };
    home?.publishUntil(calendarNow(genesis, marketClockMs(node)));
    const own = services.onTip(notice as unknown as TipNotice);
    // The meter reader reports only after its store has responded.
    await setImmediate();
    own.push(...submitted.splice(0));
    sent.push(...own);
    waiting = [
      ...own,
      ...oracles.flatMap((observe, oracle) => observe(core).map((body) => sign(oracleSigner(oracle), body))),
    ];
    const agent = services.agent!;
    const guides = Array.from({ length: STEPS }, (_, step) => agent.guide(step));
    const bodies = sent.map(({ body }) => body);
    const known = JSON.stringify([agent.decisions(), guides, bodies], (_, value: unknown) =>
      typeof value === 'bigint' ? String(value) : value,
    );
    moments.push({ clockMs: marketClockMs(node), known });
  }
  return moments;
}

describe('a member of the daemon', () => {
  it.each([
    ['simulates its home', () => null],
    ['hears its home by MQTT', () => createMeteredHome({ isOpen: true })],
    ['reads a meter alone by MQTT', () => createMeteredHome({ isOpen: false })],
  ])('that %s decides independently of future sun, load, prices and weather', async (_, homeFor) => {
    other.homesFromMs = Number.POSITIVE_INFINITY;
    other.feedsFromMs = Number.POSITIVE_INFINITY;
    const usual = await live(homeFor());
    other.homesFromMs = calendarMs(genesis, CUT);
    // Prices and weather of a step are reported while its orders are open: two steps ahead.
    other.feedsFromMs = calendarMs(genesis, CUT + 3);
    const changed = await live(homeFor());
    const before = usual.filter(({ clockMs }) => clockMs < deliveryStartMs(genesis, CUT + 1)).length;
    expect(JSON.parse(usual[before - 1]!.known)[0].length).toBeGreaterThan(CUT);
    expect(changed.slice(0, before)).toEqual(usual.slice(0, before));
    expect(usual.at(-1)!.known).toContain('importRegisterWh');
    // The futures do differ, and the member's later decisions with them.
    expect(changed.at(-1)!.known).not.toBe(usual.at(-1)!.known);
  });
});
