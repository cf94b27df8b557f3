/**
 * The share of the aggregator's price that members are expected to pay at a time of day that the chain has not seen
 * yet: the registered roofs under the sun of that hour and the batteries, against the residents' demand. All integers.
 */

import { DAY_MS } from '../../../platform/util/time.ts';
import { STATUS } from '../../protocol/membership.ts';
import type { StateStore } from '../../protocol/state-store.ts';
import { BPS_ONE, clamp } from '../../protocol/units.ts';
import { computePoolPrices } from '../sharing/terms.ts';
import type { Target } from './book.ts';
import { scaled, shareBpsOf } from './factors.ts';
import type { Calendar } from './window.ts';

/** Mean load: 300 W, or 2 600 kWh a year, for a home of three. */
const HOME_W = 120;
const RESIDENT_W = 60;
/** Power that reaches other members, as a share of peak power under a vertical sun. */
const OFFERED_BPS = 4000;
/** Batteries offer a quarter of their capacity a day, and no more than a share of what the season's sun yields. */
const STORAGE_HOURS = 96;
const STORED_BPS = 500;
/** Keeps products exact. */
const MAX_TOTAL = 10_000_000_000;

/** Angles are in hundredths of a degree. */
const TURN = 36_000;
const HALF_TURN = TURN / 2;
const AXIAL_TILT = 2344;
/** Days from 1 January to the March equinox, and hundredths of days in a year. */
const EQUINOX_DAY = 79;
const YEAR_CENTI_DAYS = 36_524;

/** Bhaskara's approximation of the sine, in basis points; within 0.002 of it. */
function sineBps(angle: number): number {
  const turned = ((angle % TURN) + TURN) % TURN;
  const x = turned % HALF_TURN;
  const product = x * (HALF_TURN - x);
  const sine = Math.floor((4 * BPS_ONE * product) / (405_000_000 - product));
  return turned < HALF_TURN ? sine : -sine;
}

const cosineBps = (angle: number): number => sineBps(angle + TURN / 4);

/** Totals over the active members with a connection. */
export interface Homes {
  readonly demandW: number;
  readonly pvWp: number;
  readonly batteryWh: number;
  /** Latitude of the first home with PV, in hundredths of a degree. */
  readonly latitude: number;
  readonly longitude: number;
}

export function sumRegisteredHomes(state: Pick<StateStore, 'member' | 'memberCount'>): Homes {
  const homes = { demandW: 0, pvWp: 0, batteryWh: 0, latitude: 0, longitude: 0 };
  for (let i = 0; i < state.memberCount(); i++) {
    const member = state.member(i);
    if (member.status !== STATUS.active || member.connectionW === 0) continue;

    if (homes.pvWp === 0) {
      homes.latitude = Math.floor(member.latitudeMicroDeg / 10_000);
      homes.longitude = Math.floor(member.longitudeMicroDeg / 10_000);
    }
    homes.demandW += HOME_W + RESIDENT_W * member.residents;
    homes.pvWp = Math.min(homes.pvWp + member.pvWp, MAX_TOTAL);
    homes.batteryWh = Math.min(homes.batteryWh + member.batteryWh, MAX_TOTAL);
  }

  return homes;
}

/** Sine of the sun's elevation at an instant and at that day's noon, in basis points; 0 below the horizon. */
export function sunBps({ latitude, longitude }: Pick<Homes, 'latitude' | 'longitude'>, utcMs: number) {
  const day = Math.floor(utcMs / DAY_MS);
  const season = Math.floor(((day - EQUINOX_DAY) * 100 * TURN) / YEAR_CENTI_DAYS);
  const declination = scaled(AXIAL_TILT, sineBps(season));
  const hourAngle = Math.floor((utcMs % DAY_MS) / (DAY_MS / TURN)) - HALF_TURN + longitude;

  const mean = scaled(sineBps(latitude), sineBps(declination));
  const swing = scaled(cosineBps(latitude), cosineBps(declination));
  return { now: Math.max(0, mean + scaled(swing, cosineBps(hourAngle))), noon: Math.max(0, mean + swing) };
}

/**
 * Covered demand pays the pool price and the rest the aggregator's. Supply beyond demand lowers the price further, to
 * halfway between the pool and feed-in prices at twice the demand.
 */
export function priorShareBps(
  homes: Homes,
  { calendarStartMs, stepNominalMs }: Calendar,
  { step, policy, prices }: Omit<Target, 'wholesaleMicroEurPerKwh'>,
): number {
  const { buyMicroEurPerKwh: buy, sellMicroEurPerKwh: sell } = prices;
  if (buy <= 0) return BPS_ONE;

  const sun = sunBps(homes, calendarStartMs + step * stepNominalMs + Math.floor(stepNominalMs / 2));
  const solarW = scaled(scaled(homes.pvWp, sun.now), OFFERED_BPS);
  const storedW = Math.min(
    Math.floor(homes.batteryWh / STORAGE_HOURS),
    scaled(scaled(scaled(homes.pvWp, sun.noon), sun.noon), STORED_BPS),
  );
  const supplyBps = Math.floor(((solarW + storedW) * BPS_ONE) / Math.max(1, homes.demandW));

  const { poolMicroEurPerKwh: pool, chargesMicroEurPerKwh: charges } = computePoolPrices(
    policy.tariff,
    prices,
  );
  const covered = scaled(buy - charges - pool, Math.min(supplyBps, BPS_ONE));
  const surplus = scaled(Math.floor((pool - sell) / 2), clamp(supplyBps - BPS_ONE, 0, BPS_ONE));
  return shareBpsOf(buy - covered - surplus, buy);
}
