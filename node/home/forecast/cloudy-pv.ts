/**
 * PV output under clouds. Scattered light gains nothing from a panel's tilt, so the clear sky's output times the
 * clearness would overstate a south roof in a cloudy country, and understate a north roof.
 */
import { BPS_ONE } from '../../chain/protocol/units.ts';
import {
  clearSkyAt,
  type PvSystem,
  panelIrradianceWM2,
  type SunInstant,
  SYSTEM_EFFICIENCY,
} from './solar.ts';

/** Keeps the direct light finite below about 3 degrees of elevation. */
const MIN_SUN_HEIGHT = 0.05;
/** A ventilated module in light wind. */
const CELL_KELVIN_PER_W_M2 = 0.028;

/** The scattered part of global irradiance (Erbs, Klein and Duffie 1982). `index` is global over extraterrestrial. */
function diffuseShare(index: number): number {
  if (index <= 0.22) return 1 - 0.09 * index;
  if (index > 0.8) return 0.165;
  return 0.9511 + index * (-0.1604 + index * (4.388 + index * (-16.638 + index * 12.336)));
}

/** Efficiency of crystalline silicon relative to its rating, in weak light and heat (Huld et al. 2011). */
function relativeEfficiency(irradianceWM2: number, airC: number): number {
  const light = Math.log(irradianceWM2 / 1000);
  const kelvin = airC + CELL_KELVIN_PER_W_M2 * irradianceWM2 - 25;
  const perKelvin = -0.004702 + light * (0.000149 + light * 0.00017) + 0.000005 * kelvin;
  return Math.max(0, 1 - light * (0.017237 + light * 0.040465) + kelvin * perKelvin);
}

/** AC power in W, not rounded. `clearnessBps` is the irradiance on the ground as a share of the clear sky's. */
export function cloudyPvW(
  system: PvSystem & { readonly utcMs: number; readonly temperatureCentiC: number },
  clearnessBps: number,
  instant?: SunInstant,
): number {
  const sky = clearSkyAt(system.utcMs, system, instant);
  if (sky === null || clearnessBps <= 0) return 0;

  const { east, north, up, extraterrestrialWM2 } = sky;
  const height = Math.max(MIN_SUN_HEIGHT, up);
  const global = (sky.global * clearnessBps) / BPS_ONE;
  const scattered = global * diffuseShare(global / (extraterrestrialWM2 * height));

  // Part of the scattered light comes from around the sun, and counts as direct (Hay and Davies 1980).
  const diffuse = scattered * (1 - (global - scattered) / (extraterrestrialWM2 * height));
  const direct = (global - diffuse) / height;

  const irradiance = panelIrradianceWM2({ east, north, up, global, direct, diffuse }, system);
  const efficiency = SYSTEM_EFFICIENCY * relativeEfficiency(irradiance, system.temperatureCentiC / 100);
  return (system.pvWp * irradiance * efficiency) / 1000;
}
