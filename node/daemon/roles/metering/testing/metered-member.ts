/** One member's gateway, reading store and step reader against the real market rules, on a virtual clock. */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { createTestGenesis, createTestMarket, reading } from '../../../../chain/market/testing/helpers.ts';
import { kindOf } from '../../../../chain/protocol/codec.ts';
import type { Receipts } from '../../../../chain/protocol/receipts.ts';
import type { Params, TransactionBody } from '../../../../chain/protocol/types.ts';
import type { MeterSource } from '../../../../home/metering/meter-source.ts';
import { gatewayOf, openStore, sourceOf, withFolder } from '../../../../home/metering/testing/helpers.ts';
import type { WattmeshError } from '../../../../platform/util/errors.ts';
import { MINUTE_MS } from '../../../../platform/util/time.ts';
import { settledMeter } from '../meter-anchor.ts';
import { createStepReader } from '../step-reader.ts';

const BLOCK_MINUTES = 2.5;
export const START_MS = Date.UTC(2026, 4, 12, 9);
/** The calendar instant of a minute, counted from the start of step 0. Steps last 15 minutes. */
export const minuteMs = (minute: number): number => START_MS + Math.round(minute * MINUTE_MS);

type ChainOptions = Partial<Params> & { version?: number };

async function openMember(
  dir: string,
  meter: Partial<MeterSource>,
  { version = 5, ...params }: ChainOptions,
) {
  const genesis = createTestGenesis({
    version,
    members: 2,
    miners: 1,
    params: { calendarStartMs: START_MS, stepNominalMs: 15 * MINUTE_MS, ...params },
  });
  const market = createTestMarket(genesis);
  const lines: Receipts['settlements'] = [];
  const errors: WattmeshError[] = [];
  let pool: TransactionBody[] = [];
  let now = 0;
  let blockMinute = 0;
  /** While its clock is ahead, the node mines a branch of its own, and nothing that it sends arrives. */
  let aheadMinutes = 0;
  let chainAheadMinutes = 0;
  const clockMs = (minute = blockMinute) => market.startMs(0) + (minute * genesis.params.stepMs) / 15;
  const send = (body: TransactionBody) => void (aheadMinutes === 0 && pool.push(body));
  const settled = () => settledMeter(market.state(), 0);

  async function start(change: Partial<MeterSource> = {}) {
    const store = await openStore(dir);
    const meters = [sourceOf({ map: 'tasmota', device: 'meter', ...meter, ...change })];
    const gateway = gatewayOf(store, { meters, nowMs: () => minuteMs(now + aheadMinutes) });
    const reader = createStepReader({
      genesis,
      account: 0,
      meterId: meters[0]!.meterId,
      settled,
      metering: { store, gateway, stepProblems: new Map() },
      core: { clockMs: () => clockMs(blockMinute + chainAheadMinutes) },
      firstStep: settled().nextStep,
      submitReading: send,
      record: send,
      onError: (error) => errors.push(error as WattmeshError),
    });
    return { store, gateway, reader };
  }
  let node = await start();

  async function runUntil(minute: number): Promise<void> {
    while (blockMinute + BLOCK_MINUTES <= minute) {
      blockMinute += BLOCK_MINUTES;
      const step = Math.floor(blockMinute / 15);
      const isDue = (body: TransactionBody) => kindOf(body) !== 'reading' || body.step < step;
      // The market skips steps in which nothing happens, so a neighbor always reports.
      const bodies = [reading(Math.max(0, step - 1), 1, 0), ...pool.filter(isDue)];
      const { receipts } = market.block(clockMs(), bodies);
      pool = pool.filter((body) => !isDue(body));
      lines.push(...receipts.settlements.filter(({ member }) => member === 0));
      node.reader.onTip();
      await node.reader.idle();
    }
    now = minute;
  }

  async function stop(): Promise<void> {
    node.reader.stop();
    await node.store.close();
  }

  return {
    errors,
    market,
    settled,
    runUntil,
    stop,
    node: () => node,
    setClockAhead(minutes: number, chainMinutes = minutes): void {
      aheadMinutes = minutes;
      chainAheadMinutes = chainMinutes;
    },
    /** Import of each settled step, Wh; null: substituted. */
    steps: () => lines.map(({ flags, importWh }) => (flags === 0 ? importWh : null)),
    /** All import on the statement, less refunded substitutes. */
    billedWh: () => lines.reduce((sum, line) => sum + line.importWh - line.correctedWh, 0),
    submit: (body: TransactionBody) => void pool.push(body),
    async send(minute: number, payload: string, topic = node.gateway.filters[0]!) {
      await runUntil(minute);
      await node.gateway.receive({ topic, payload: Buffer.from(payload) });
      await node.reader.idle();
    },
    async restart(given: { meter?: Partial<MeterSource>; losesReadings?: boolean } = {}) {
      await stop();
      if (given.losesReadings) await rm(join(dir, 'readings'), { recursive: true });
      node = await start(given.meter);
    },
  };
}

export type MeteredMember = Awaited<ReturnType<typeof openMember>>;

export function withMeteredMember(
  meter: Partial<MeterSource>,
  body: (member: MeteredMember) => Promise<void>,
  params: ChainOptions = {},
): Promise<void> {
  return withFolder(async (dir) => {
    const member = await openMember(dir, meter, params);
    try {
      await body(member);
    } finally {
      await member.stop();
    }
  });
}
