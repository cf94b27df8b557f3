import { utcTime } from '../../platform/util/calendar.ts';

/** A roof's location; north and east are positive. */
export interface Place {
  readonly latitudeMicroDeg: number;
  readonly longitudeMicroDeg: number;
}

/** Panel orientation and air temperature. */
export interface Panel {
  /** Slope against the horizontal, degrees 0..90; default 40, near the best for northern Italy. */
  readonly tiltDeg?: number;
  /** Compass direction the panels face, degrees clockwise from north; default: towards the equator. */
  readonly azimuthDeg?: number;
  /** Air temperature; default: the month's usual one of a mid-latitude European place. */
  readonly temperatureCentiC?: number;
}

/** A roof: its place, its panels, its nominal power. */
export interface PvSystem extends Place, Panel {
  /** Nominal power, W peak, 0 = no panels. */
  readonly pvWp: number;
}

const RAD = Math.PI / 180;
const SOLAR_CONSTANT_W_M2 = 1361;
const DEFAULT_TILT_DEG = 40;
const DEFAULT_AZIMUTH_DEG = 180;
/** Altitude used in the turbidity formulas (Turin's). */
const ALTITUDE_M = 240;
const GROUND_ALBEDO = 0.2;
/** Losses from cables, dirt and inverter: 14 %, as in PVGIS. */
export const SYSTEM_EFFICIENCY = 0.86;
/** Power of crystalline silicon per kelvin of cell temperature. */
const POWER_PER_KELVIN = -0.004;
/** (NOCT - 20 C) / 800 W/m2 with NOCT = 45 C (Ross 1980). */
const CELL_KELVIN_PER_W_M2 = 25 / 800;

/** Location-independent solar parameters of an instant; compute them once for many roofs. */
export interface SunInstant {
  readonly dayOfYear: number;
  /** Minutes since midnight in true solar time at longitude 0. */
  readonly solarMinutes: number;
  readonly sinDeclination: number;
  readonly cosDeclination: number;
  readonly extraterrestrialWM2: number;
  readonly turbidity: number;
}

interface SunGeometry {
  /** Unit vector to the sun: east, north, up. */
  readonly east: number;
  readonly north: number;
  readonly up: number;
  /** Extraterrestrial irradiance on a plane facing the sun, W/m2. */
  readonly extraterrestrialWM2: number;
  readonly dayOfYear: number;
  readonly turbidity: number;
}

/** Sun position and clear-sky irradiances (W/m2) at one instant. */
export interface ClearSky extends SunGeometry {
  /** Global horizontal irradiance. */
  readonly global: number;
  /** Direct normal irradiance. */
  readonly direct: number;
  /** Diffuse horizontal irradiance. */
  readonly diffuse: number;
}

/**
 * Declination, equation of time and distance of the sun from the Fourier series of Spencer (1971, "Fourier series
 * representation of the position of the sun", Search 2(5):172); error below 0.05 degrees of declination and 0.6 minutes of
 * time. The Linke turbidity of the air, clearest in mid-February (1.6) and haziest in August (2.8), is fitted so that the
 * panel power of `clearSkyPvW` follows the 99th percentiles of PVGIS for Turin, 2021-2023; so it absorbs that model's
 * reflection losses too.
 */
export function sunAt(utcMs: number): SunInstant {
  const { dayOfYear, msOfDay } = utcTime(utcMs);
  const g = (2 * Math.PI * (dayOfYear - 1 + msOfDay / 86_400_000 - 0.5)) / 365;
  const c1 = Math.cos(g);
  const s1 = Math.sin(g);
  const c2 = Math.cos(2 * g);
  const s2 = Math.sin(2 * g);

  const equationOfTimeMin =
    229.18 * (0.000075 + 0.001868 * c1 - 0.032077 * s1 - 0.014615 * c2 - 0.040849 * s2);
  const declination =
    0.006918 -
    0.399912 * c1 +
    0.070257 * s1 -
    0.006758 * c2 +
    0.000907 * s2 -
    0.002697 * Math.cos(3 * g) +
    0.00148 * Math.sin(3 * g);
  const distanceFactor = 1.00011 + 0.034221 * c1 + 0.00128 * s1 + 0.000719 * c2 + 0.000077 * s2;

  return {
    dayOfYear,
    solarMinutes: msOfDay / 60_000 + equationOfTimeMin,
    sinDeclination: Math.sin(declination),
    cosDeclination: Math.cos(declination),
    extraterrestrialWM2: SOLAR_CONSTANT_W_M2 * distanceFactor,
    turbidity: 2.2 - 0.6 * Math.cos((2 * Math.PI * (dayOfYear - 40)) / 365),
  };
}

/** Direction of the sun over a place, refraction left out. */
function sunGeometry(sun: SunInstant, place: Place): SunGeometry {
  const latitude = (place.latitudeMicroDeg / 1e6) * RAD;
  const hourAngle = ((sun.solarMinutes + (4 * place.longitudeMicroDeg) / 1e6) / 4 - 180) * RAD;
  const sinLat = Math.sin(latitude);
  const cosLat = Math.cos(latitude);
  const { sinDeclination: sinDec, cosDeclination: cosDec, extraterrestrialWM2, dayOfYear, turbidity } = sun;
  const cosHour = Math.cos(hourAngle);

  return {
    east: -cosDec * Math.sin(hourAngle),
    north: cosLat * sinDec - sinLat * cosDec * cosHour,
    up: sinLat * sinDec + cosLat * cosDec * cosHour,
    extraterrestrialWM2,
    dayOfYear,
    turbidity,
  };
}

/** Elevation above the horizon (degrees, negative at night) and compass azimuth (degrees clockwise from north) of the sun. */
export function solarPosition(place: Place & { readonly utcMs: number }): {
  elevationDeg: number;
  azimuthDeg: number;
} {
  const sun = sunGeometry(sunAt(place.utcMs), place);
  const azimuthDeg = Math.atan2(sun.east, sun.north) / RAD;
  return {
    elevationDeg: Math.asin(Math.max(-1, Math.min(1, sun.up))) / RAD,
    azimuthDeg: azimuthDeg < 0 ? azimuthDeg + 360 : azimuthDeg,
  };
}

const PRESSURE = Math.exp(-ALTITUDE_M / 8434.5);
const FH1 = Math.exp(-ALTITUDE_M / 8000);
const FH2 = Math.exp(-ALTITUDE_M / 1250);

/**
 * Irradiance under a cloudless sky, W/m2: global and diffuse on the horizontal, direct on a plane facing the sun.
 * Ineichen and Perez (2002, Solar Energy 73:151) with the air mass of Kasten and Young (1989).
 */
function clearSkyIrradiance(sun: SunGeometry): { global: number; direct: number; diffuse: number } {
  const cosZenith = Math.max(sun.up, 0.01);
  const zenithDeg = Math.acos(Math.min(1, cosZenith)) / RAD;
  const airMass = PRESSURE / (cosZenith + 0.50572 * (96.07995 - zenithDeg) ** -1.6364);
  const { turbidity } = sun;

  const global =
    (5.09e-5 * ALTITUDE_M + 0.868) *
    sun.extraterrestrialWM2 *
    cosZenith *
    Math.exp(-(3.92e-5 * ALTITUDE_M + 0.0387) * airMass * (FH1 + FH2 * (turbidity - 1)));

  const direct = Math.min(
    (0.664 + 0.163 / FH1) * sun.extraterrestrialWM2 * Math.exp(-0.09 * airMass * (turbidity - 1)),
    (0.95 * global) / cosZenith,
  );
  return { global, direct, diffuse: global - direct * cosZenith };
}

interface Slope {
  readonly sinTilt: number;
  readonly cosTilt: number;
  readonly sinAzimuth: number;
  readonly cosAzimuth: number;
}

/** A panel without a location is assumed to be in the northern hemisphere. */
const isSouthern = ({ latitudeMicroDeg = 0 }: Panel & Partial<Place>): boolean => latitudeMicroDeg < 0;

function slopeOf(panel: Panel): Slope {
  const { tiltDeg = DEFAULT_TILT_DEG, azimuthDeg = isSouthern(panel) ? 0 : DEFAULT_AZIMUTH_DEG } = panel;
  const tilt = tiltDeg * RAD;
  const azimuth = azimuthDeg * RAD;
  return {
    sinTilt: Math.sin(tilt),
    cosTilt: Math.cos(tilt),
    sinAzimuth: Math.sin(azimuth),
    cosAzimuth: Math.cos(azimuth),
  };
}
const DEFAULT_SLOPE = slopeOf({});

/** Irradiance on the tilted panel after reflection: direct (ASHRAE modifier, b0 = 0.05), isotropic sky, ground. */
export function panelIrradianceWM2(
  sun: Pick<ClearSky, 'east' | 'north' | 'up' | 'global' | 'direct' | 'diffuse'>,
  panel: Panel,
): number {
  const usual = panel.tiltDeg === undefined && panel.azimuthDeg === undefined && !isSouthern(panel);
  const { sinTilt, cosTilt, sinAzimuth, cosAzimuth } = usual ? DEFAULT_SLOPE : slopeOf(panel);
  const { global, direct, diffuse } = sun;
  const cosIncidence = Math.max(
    0,
    sun.east * sinTilt * sinAzimuth + sun.north * sinTilt * cosAzimuth + sun.up * cosTilt,
  );
  const transmitted = cosIncidence > 0.05 ? 1 - 0.05 * (1 / cosIncidence - 1) : 0;
  const skyShare = (1 + cosTilt) / 2;
  return direct * cosIncidence * transmitted + diffuse * skyShare + global * GROUND_ALBEDO * (1 - skyShare);
}

/** The cloudless sky over a place at one instant; null while the sun is below the horizon. */
export function clearSkyAt(utcMs: number, place: Place, instant = sunAt(utcMs)): ClearSky | null {
  const sun = sunGeometry(instant, place);
  if (sun.up <= 0) return null;
  const { east, north, up, extraterrestrialWM2, dayOfYear, turbidity } = sun;
  const { global, direct, diffuse } = clearSkyIrradiance(sun);
  // Copy field by field: an object spread costs more than the irradiance calculation.
  return { east, north, up, extraterrestrialWM2, dayOfYear, turbidity, global, direct, diffuse };
}

/** AC power of a panel under that sky as a share of its nominal power (kW per kW peak), a float >= 0. */
export function panelShare(sky: ClearSky, panel: Panel): number {
  const irradiance = panelIrradianceWM2(sky, panel);
  const airC =
    panel.temperatureCentiC === undefined
      ? 13 - 11 * Math.cos((2 * Math.PI * (sky.dayOfYear - 20)) / 365)
      : panel.temperatureCentiC / 100;
  const cellC = airC + CELL_KELVIN_PER_W_M2 * irradiance;
  const efficiency = SYSTEM_EFFICIENCY * (1 + POWER_PER_KELVIN * (cellC - 25));
  return Math.max(0, (irradiance * efficiency) / 1000);
}

export function clearSkyWatts(utcMs: number, system: PvSystem, instant?: SunInstant): number {
  if (system.pvWp <= 0) return 0;
  const sky = clearSkyAt(utcMs, system, instant);
  return sky === null ? 0 : system.pvWp * panelShare(sky, system);
}

/**
 * AC power of a roof under a cloudless sky at one instant: integer W, 0 while the sun is below the horizon and without
 * panels. A cold clear spring noon gives about 0.86 W per Wp. Real output is this times a clearness of 0 to about 1.1.
 * `instant` is `sunAt(utcMs)` where it is known.
 */
export function clearSkyPvW(system: PvSystem & { readonly utcMs: number }, instant?: SunInstant): number {
  return Math.round(clearSkyWatts(system.utcMs, system, instant));
}
