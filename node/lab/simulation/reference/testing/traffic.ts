/** Random traffic for the comparison of the reference model with the node. */
import { NETWORK_OPERATOR } from '../../../../chain/protocol/accounts.ts';
import { compareTransactions, createBody } from '../../../../chain/protocol/codec.ts';
import type { Genesis, Payloads, Transaction, TransactionBody } from '../../../../chain/protocol/types.ts';
import type { Rng } from '../../../../platform/util/rng.ts';
import { commitmentOf } from '../sealed-rules.ts';
import type { ReferenceState } from '../state.ts';
import { createAdminTraffic } from './admin-traffic.ts';
import { chance, pick } from './genesis.ts';

/** An unsigned transaction: the comparison ignores signatures. */
export function unsigned(body: TransactionBody): Transaction {
  return { body, signatures: [new Uint8Array(64)] };
}

/** Context of the next block: its market clock, height and parent state. */
export interface Before {
  readonly clockMs: number;
  readonly height: number;
  readonly state: ReferenceState;
}

/** Candidates for the next block, in canonical order and without equal slots; many break a rule. */
export type Traffic = (before: Before) => Transaction[];

/** `regulatorWeight` scales the otherwise low rate of decrees. */
export function randomTraffic(rng: Rng, genesis: Genesis, regulatorWeight?: number): Traffic {
  const { params } = genesis;
  const market = createMarketTraffic(rng, genesis);
  const admin = createAdminTraffic(rng, genesis);
  const meters = createMeters(rng, genesis);
  const ordersPerBlock = pick(rng, [4, 12, 24]);
  const contractsPerBlock = pick(rng, [0, 2, 6]);
  const readsPercent = pick(rng, [15, 60, 150, 300]);
  const drawnWeight = chance(rng, 25) ? 3 : 1;
  const weight = regulatorWeight ?? drawnWeight;
  let quietUntilMs = 0;

  const readings = ({ clockMs, state }: Before): TransactionBody[] => {
    const last = market.stepAt(clockMs) - 1;
    const first = Math.max(0, market.stepAt(clockMs - params.readingWindowMs) - 1);
    const bodies: TransactionBody[] = [];
    for (let step = first; step <= Math.min(last, first + 8); step++) {
      for (const member of state.members.keys()) {
        if (chance(rng, readsPercent / 3)) bodies.push(meters.reading(step, member, state));
      }
      if (chance(rng, readsPercent / 4)) bodies.push(meters.feederReading(step, state));
    }
    return bodies;
  };

  return (before) => {
    const { clockMs } = before;
    if (clockMs < quietUntilMs) return [];
    if (chance(rng, 2)) quietUntilMs = clockMs + params.stepMs * rng.below(12);
    const bodies = readings(before);
    for (let i = rng.below(ordersPerBlock); i > 0; i--) bodies.push(market.order(before));
    for (let i = rng.below(2); i > 0; i--) bodies.push(market.cancel(before));
    for (let i = rng.below(6); i > 0; i--) bodies.push(market.observation(before));
    for (let i = rng.below(contractsPerBlock + 1); i > 0; i--) bodies.push(market.contract(before));
    bodies.push(...market.reveals(before), ...admin(before, market.orderStep(clockMs), weight));
    const sorted = bodies.map(unsigned).sort(compareTransactions);
    return sorted.filter((tx, i) => i === 0 || compareTransactions(sorted[i - 1]!, tx) < 0);
  };
}

function createMarketTraffic(rng: Rng, genesis: Genesis) {
  const { params, oracles } = genesis;
  const centre = params.defaultWholesaleMicroEurPerKwh + pick(rng, [0, 0, 5000, -150_000]);
  const stepAt = (ms: number) => Math.floor((ms - genesis.timeMs - params.firstStepDelayMs) / params.stepMs);
  const sealing = createSealing(rng, genesis);

  const orderStep = (clockMs: number): number => {
    const first = stepAt(clockMs) + 1;
    const last = stepAt(clockMs + params.orderWindowMs);
    // Mostly the next steps, so that books fill; occasionally any open step, or one outside the windows.
    const nearest = first + rng.below(Math.max(1, Math.min(3, last - first + 1)));
    const any = first - 1 + rng.below(last - first + 3);
    return Math.max(0, chance(rng, 85) ? nearest : any);
  };
  const anyMember = ({ state }: Before) =>
    chance(rng, 2) ? state.members.length : rng.below(state.members.length);
  const terms = (): Payloads['order'] => {
    const limit = centre + (rng.below(13) - 6) * pick(rng, [500, 500, 7919]);
    return {
      side: chance(rng, 1) ? 2 : rng.below(2),
      energyWh: chance(rng, 2) ? rng.below(2) * 200_000 : pick(rng, [1, 7, 100, 1000, 1 + rng.below(3000)]),
      limitMicroEurPerKwh: chance(rng, 1) ? pick(rng, [2 ** 31 - 1, -(2 ** 31)]) : limit,
    };
  };
  return {
    stepAt,
    orderStep,
    order(before: Before): TransactionBody {
      const isSealed = params.sealedOrders !== chance(rng, 2);
      const { clockMs } = before;
      const slot = {
        step: orderStep(isSealed ? clockMs + params.revealWindowMs : clockMs),
        account: anyMember(before),
        sequence: rng.below(params.orderQuota + (chance(rng, 5) ? 1 : 0)),
      };
      return isSealed
        ? sealing.seal(before, slot, terms())
        : createBody({ kind: 'order', ...slot, payload: terms() });
    },
    reveals: sealing.reveals,
    cancel(before: Before): TransactionBody {
      const sequence = rng.below(params.orderQuota);
      const payload = { orderSequence: chance(rng, 3) ? sequence + 1 : sequence };
      const slot = { step: orderStep(before.clockMs), account: anyMember(before), sequence };
      return createBody({ kind: 'cancel', ...slot, payload });
    },
    contract(before: Before): TransactionBody {
      const { clockMs, height, state } = before;
      const price = centre + (rng.below(9) - 4) * 4999;
      const account = anyMember(before);
      const other = chance(rng, 2) ? account : rng.below(state.members.length);
      const payload = {
        buyer: chance(rng, 1) ? anyMember(before) : other,
        energyWh: chance(rng, 2) ? rng.below(2) * 200_000 : pick(rng, [1, 90, 500, 1 + rng.below(2000)]),
        priceMicroEurPerKwh: chance(rng, 2) ? pick(rng, [10_000_000, 10_000_001, -10_000_001]) : price,
        expiryHeight: chance(rng, 5) ? height - rng.below(2) : height + 10,
        buyerSequence: rng.below(params.contractQuota + (chance(rng, 3) ? 1 : 0)),
      };
      const sequence = rng.below(params.contractQuota + (chance(rng, 3) ? 1 : 0));
      return createBody({ kind: 'contract', step: orderStep(clockMs), account, sequence, payload });
    },
    observation({ clockMs }: Before): TransactionBody {
      const lie = pick(rng, [10_000_000, -10_000_000, -90_000, chance(rng, 10) ? 10_000_001 : 0]);
      const payload = {
        temperatureCentiC: chance(rng, 2) ? -10_001 : rng.below(3000) - 500,
        wholesaleMicroEurPerKwh: chance(rng, 10) ? lie : centre + rng.below(20_001) - 10_000,
      };
      const account = rng.below(oracles.length + (chance(rng, 5) || oracles.length === 0 ? 1 : 0));
      const sequence = chance(rng, 1) ? 1 : 0;
      return createBody({ kind: 'observation', step: orderStep(clockMs), account, sequence, payload });
    },
  };
}

/** Sealed orders, most of which are revealed in time. */
function createSealing(rng: Rng, genesis: Genesis) {
  const { params } = genesis;
  const { revealWindowMs } = params;
  const startMs = (step: number) => genesis.timeMs + params.firstStepDelayMs + step * params.stepMs;
  let secrets: TransactionBody[] = [];
  return {
    /** Seals an order and stores its reveal. */
    seal(
      before: Before,
      slot: { step: number; account: number; sequence: number },
      order: Payloads['order'],
    ): TransactionBody {
      const salt = Uint8Array.from({ length: 32 }, () => rng.below(256));
      const reveal = createBody({ kind: 'reveal', ...slot, payload: { order, salt } });
      if (chance(rng, 90)) secrets.push(reveal);
      const commitment = chance(rng, 2) ? new Uint8Array(32) : commitmentOf(before.state.genesisRoot, reveal);
      return createBody({ kind: 'sealedOrder', ...slot, payload: { commitment } });
    },
    reveals({ clockMs }: Before): TransactionBody[] {
      const made: TransactionBody[] = [];
      secrets = secrets.filter((reveal) => {
        const isOpen = clockMs >= startMs(reveal.step) - revealWindowMs;
        if (isOpen ? chance(rng, 70) : !chance(rng, 1)) return true;
        const { payload, ...slot } = reveal;
        const { order } = payload.value as Payloads['reveal'];
        const isForged = chance(rng, 3);
        const forged = { order, salt: new Uint8Array(32) };
        made.push(isForged ? createBody({ kind: 'reveal', ...slot, payload: forged }) : reveal);
        return isForged || chance(rng, 5);
      });
      secrets = secrets.filter(({ step }) => clockMs < startMs(step) + 2 * revealWindowMs);
      return made;
    },
  };
}

interface Meter {
  step: number;
  importWh: number;
  exportWh: number;
  readonly ends: Map<number, { importWh: number; exportWh: number }>;
}

/** Meters whose registers grow from step to step, and owners who occasionally misreport them. */
function createMeters(rng: Rng, genesis: Genesis) {
  const { params } = genesis;
  const meters: Meter[] = [];

  const registers = (step: number, member: number, state: ReferenceState) => {
    const { connectionW } = state.members[member]!;
    const limitWh = Math.floor((connectionW * params.stepNominalMs) / 3_600_000);
    const installedBefore = state.accounts[member]!.nextMeteredStep;
    meters[member] ??= { step: installedBefore - 1, importWh: 0, exportWh: 0, ends: new Map() };
    const meter = meters[member]!;
    if (step - meter.step > 200) meter.step = step - 200;
    while (meter.step < step) {
      meter.step++;
      // Every fourth member has a PV surplus.
      const isSunny = member % 4 === 0;
      if (chance(rng, isSunny ? 20 : 70))
        meter.importWh += chance(rng, 10) ? limitWh : rng.below(limitWh + 1);
      if (chance(rng, isSunny ? 80 : 20)) meter.exportWh += rng.below(limitWh + 1);
      meter.ends.set(meter.step, { importWh: meter.importWh, exportWh: meter.exportWh });
    }
    return meter.ends.get(step) ?? { importWh: 0, exportWh: 0 };
  };
  const reading = (
    slot: { step: number; account: number },
    { importWh, exportWh }: { importWh: number; exportWh: number },
  ): TransactionBody => {
    const error = chance(rng, 94) ? 0 : pick(rng, [1, -1, -5000, 10 ** 9]);
    const payload = {
      importRegisterWh: Math.max(0, importWh + error),
      exportRegisterWh: Math.max(0, exportWh + (chance(rng, 50) ? error : 0)),
      telemetryRoot: new Uint8Array(32),
      attested: true,
    };
    return createBody({ kind: 'reading', ...slot, sequence: chance(rng, 1) ? 1 : 0, payload });
  };
  return {
    reading(step: number, member: number, state: ReferenceState): TransactionBody {
      const account = chance(rng, 1) ? state.members.length : member;
      return reading({ step, account }, registers(step, member, state));
    },
    feederReading(step: number, state: ReferenceState): TransactionBody {
      const sum = { importWh: 0, exportWh: 0 };
      for (const member of state.members.keys()) {
        const { importWh, exportWh } = registers(step, member, state);
        sum.importWh += importWh;
        sum.exportWh += exportWh;
      }
      return reading({ step, account: NETWORK_OPERATOR }, sum);
    },
  };
}
