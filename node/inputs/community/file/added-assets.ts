/** PV and heating that a study adds to a member's measured data. */
import type { HomeModel } from '../../../home/household/model.ts';
import { fromKilo } from './homes.ts';
import type { Warn } from './measurements.ts';
import type { MemberSection } from './member-schema.ts';

const ADD_PV = 'to try more PV, set pv.addKwp';

/** Warns of keys that describe an asset whose energy is measured. `isPerKwp`: `pv.kwp` scales the data. */
export function warnOfMeasuredAssets(entry: MemberSection, isPerKwp: boolean, warn: Warn): void {
  const { pv = {}, home = {} } = entry;
  const isPvMeasured = pv.file !== undefined || entry.export !== undefined;
  if (isPvMeasured && pv.kwp !== undefined && !isPerKwp && pv.addKwp === undefined) {
    warn(
      `pv.kwp is taken as the size of the installed plant and adds nothing to the measured data; ${ADD_PV}`,
    );
  }
  if (isPvMeasured && (pv.tilt ?? pv.azimuth) !== undefined && !pv.addKwp) {
    warn(`pv.tilt and pv.azimuth have no effect on measured data; ${ADD_PV}`);
  }
  if (isPvMeasured && pv.kwhPerKwp !== undefined && !pv.addKwp) {
    warn(`pv.kwhPerKwp has no effect on measured data; ${ADD_PV}`);
  }
  if (home.kwhPerYear !== undefined && !hasSyntheticLoad(entry) && home.addHeating) {
    warn('home.kwhPerYear has no effect on a measured load');
  }
  if (entry.home !== undefined && !hasSyntheticLoad(entry) && !home.addHeating) {
    warn(
      entry.load === null
        ? 'home has no effect with load: null; remove one of them'
        : 'home only guides the first forecasts and does not change the measured load; to try a heat pump, set home: {heating: "heat_pump", addHeating: true}',
    );
  }
  if (home.addHeating && hasSyntheticLoad(entry)) {
    warn('home.addHeating has no effect, because a synthetic load includes its heating');
  }
}

/** The PV that may be modelled: all of it, or only the addition to a measured plant. */
export const syntheticKwp = ({ pv = {}, export: exported }: MemberSection): number =>
  (pv.addKwp ?? 0) + ((pv.file ?? exported) === undefined ? (pv.kwp ?? 0) : 0);

export const hasSyntheticLoad = (entry: MemberSection): boolean =>
  entry.load === undefined && (entry.import ?? entry.export) === undefined;

/**
 * `installedWp` is the size of the plant behind `pvWh`. Added PV follows measured production where there is some, which
 * keeps its weather and shading. With an orientation or yield of its own, or beside exports alone, it is synthetic.
 */
export function withAddedAssets(
  entry: MemberSection,
  { pvWh, installedWp }: { pvWh: number[] | undefined; installedWp: number },
  warn: Warn,
): { pvWh: number[] | undefined; added: HomeModel['added'] } {
  const { addKwp = 0, kwp, file, tilt, azimuth, kwhPerKwp } = entry.pv ?? {};
  const addedWp = pvWh === undefined ? 0 : fromKilo(addKwp);
  const heating = entry.home?.addHeating === true && !hasSyntheticLoad(entry);
  const hasOwnRoof = (tilt ?? azimuth ?? kwhPerKwp) !== undefined;
  if (addedWp === 0 || file === undefined || installedWp === 0 || hasOwnRoof) {
    return { pvWh, added: addedWp > 0 || heating ? { pvWp: addedWp, heating } : undefined };
  }
  if (kwp === undefined) {
    warn(
      `pv.addKwp scales the measured PV, whose size is estimated at ${installedWp / 1000} kWp; set pv.kwp`,
    );
  }
  const scaled = pvWh!.map((wh) => Math.round((wh * (installedWp + addedWp)) / installedWp));
  return { pvWh: scaled, added: heating ? { pvWp: 0, heating } : undefined };
}
