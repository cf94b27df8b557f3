/** The prior share and the book of the price prediction in the reference model: docs/protocol.md, section 11.2. */
import type { BookOutlook, PredictionInputs } from '../../../chain/protocol/receipts.ts';
import { auctionOf } from './clearing.ts';
import { SIDE, STATUS } from './codes.ts';
import type { Row } from './matching.ts';
import { greatest, least, movedInto, quotientDown, sumOf } from './numbers.ts';
import { computeMeanPrice, computeShare, ONE, times } from './prediction-figures.ts';
import { sharingCharges, stepPrices } from './prices.ts';
import { bookOf, type Progress } from './state.ts';

const DAY_MS = 86_400_000n;

/** `progress` under the policy that is scheduled for a step. */
export function underPolicyOf(progress: Progress, step: number): Progress {
  let newest = { fromStep: -1, policy: progress.state.policy };
  for (const pending of progress.state.pendingPolicies) {
    if (newest.fromStep <= pending.fromStep && pending.fromStep <= step) newest = pending;
  }
  return { ...progress, state: { ...progress.state, policy: newest.policy } };
}

function pricesOf(progress: Progress, step: number, reference: bigint) {
  const { buy, sell } = stepPrices(progress, step, reference);
  const charges = sharingCharges(progress.state.policy, { buy, sell });
  return { buy, sell, charges, pool: greatest(sell, quotientDown(buy - charges + sell, 2n)) };
}

function sin(angle: bigint): bigint {
  const x = angle - 36_000n * quotientDown(angle, 36_000n);
  if (x >= 18_000n) return -sin(x - 18_000n);
  return (40_000n * x * (18_000n - x)) / (405_000_000n - x * (18_000n - x));
}

const cos = (angle: bigint): bigint => sin(angle + 9000n);

/** Expected supply as a share of demand. */
function supplyShare({ state, genesis: { params } }: Progress, step: number): bigint {
  const homes = state.members.filter(
    ({ status, connectionW }) => status === STATUS.active && connectionW > 0,
  );
  const place = homes.find(({ pvWp }) => pvWp > 0);
  if (place === undefined) return 0n;

  const total = (of: 'pvWp' | 'batteryWh') => least(10n ** 10n, sumOf(homes.map((home) => BigInt(home[of]))));

  const length = BigInt(params.stepNominalMs);
  const instant = BigInt(params.calendarStartMs) + BigInt(step) * length + length / 2n;
  const latitude = quotientDown(BigInt(place.latitudeMicroDeg), 10_000n);
  const longitude = quotientDown(BigInt(place.longitudeMicroDeg), 10_000n);
  const declination = times(2344n, sin(quotientDown((instant / DAY_MS - 79n) * 3_600_000n, 36_524n)));
  const mean = times(sin(latitude), sin(declination));
  const swing = times(cos(latitude), cos(declination));
  const sun = greatest(0n, mean + times(swing, cos((instant % DAY_MS) / 2400n - 18_000n + longitude)));
  const noon = greatest(0n, mean + swing);

  const solar = times(times(total('pvWp'), sun), 4000n);
  const stored = least(total('batteryWh') / 96n, times(times(times(total('pvWp'), noon), noon), 500n));
  return ((solar + stored) * ONE) / sumOf(homes.map(({ residents }) => 120n + 60n * BigInt(residents)));
}

export function priorShare(progress: Progress, step: number, reference: bigint): bigint {
  const { buy, sell, charges, pool } = pricesOf(progress, step, reference);
  if (buy <= 0n) return ONE;
  const supply = supplyShare(progress, step);
  const covered = times(buy - charges - pool, least(supply, ONE));
  return computeShare(buy - covered - times((pool - sell) / 2n, movedInto(0n, ONE, supply - ONE)), buy);
}

export function bookOutlook(
  progress: Progress,
  step: number,
  reference: bigint,
  settled: { needWh: bigint; spareWh: bigint },
): BookOutlook {
  const { rows, matches, isClosed } = auctionOf(progress, step, reference);
  const contracts = isClosed ? [] : bookOf(progress.state, step).contracts;
  const agreed = [
    ...contracts.map((one) => ({ ...one, buyerPrice: one.priceMicroEurPerKwh + one.feeMicroEurPerKwh })),
    ...matches,
  ];
  const agreedWh = sumOf(agreed.map(({ energyWh }) => energyWh));
  const paid = sumOf(agreed.map(({ energyWh, buyerPrice }) => energyWh * buyerPrice));

  const { pool, charges } = pricesOf(progress, step, reference);
  const unfilledWh = (wanted: (row: Row) => boolean) =>
    sumOf(rows.filter(wanted).map(({ energyWh }) => energyWh)) -
    sumOf(matches.filter(({ ask, bid }) => wanted(ask) || wanted(bid)).map(({ energyWh }) => energyWh));

  return {
    entries: rows.length + contracts.length,
    agreedWh: Number(agreedWh),
    agreedMicroEurPerKwh: Number(computeMeanPrice(agreedWh, paid) ?? 0n),
    bidWh: Number(
      unfilledWh((row) => row.side === SIDE.bid && row.limitMicroEurPerKwh > pool) +
        unfilledWh((row) => row.side === SIDE.bid && row.limitMicroEurPerKwh <= pool) / 5n,
    ),
    askWh: Number(unfilledWh((row) => row.side === SIDE.ask && row.limitMicroEurPerKwh < pool)),
    shortWh: Number(settled.needWh),
    spareWh: Number(settled.spareWh),
    poolMicroEurPerKwh: Number(pool),
    chargesMicroEurPerKwh: Number(charges),
  };
}

/** The share that the first target's book implies; null if there is none. */
export function bookShare({ book, askedMicroEurPerKwh }: PredictionInputs): bigint | null {
  const asked = BigInt(askedMicroEurPerKwh[0]!);
  if (book === undefined || book.entries === 0 || asked <= 0n) return null;

  const of = (field: keyof BookOutlook) => BigInt(book[field]);
  const need = 1n + of('bidWh') + of('shortWh') / 4n;
  const netted = least(need, of('askWh') / 2n + of('spareWh') / 4n + of('agreedWh') / 8n);
  const paid =
    of('agreedWh') * of('agreedMicroEurPerKwh') +
    netted * of('poolMicroEurPerKwh') +
    (of('agreedWh') + netted) * of('chargesMicroEurPerKwh') +
    (need - netted) * asked;
  return computeShare(computeMeanPrice(of('agreedWh') + need, paid)!, asked);
}
