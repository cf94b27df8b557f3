/** A household that waits for admission. */
import * as z from 'zod';
import { hash, int32, nanoEur, text, uint, uint32 } from './common.ts';
import { SAMPLE_ID } from './samples.ts';

export function registration() {
  return z.strictObject({
    id: hash(),
    step: uint32(),
    untilStep: uint32().describe('step from which it can be evicted'),
    key: hash(),
    meterKey: hash(),
    neighbourhood: uint(255),
    latitudeMicroDeg: int32(),
    longitudeMicroDeg: int32(),
    connectionW: uint32(),
    pvWp: uint32(),
    batteryWh: uint32(),
    heating: text(40),
    residents: uint(255),
    areaM2: uint(0xffff),
    yearBuilt: uint(0xffff),
    creditLimitNanoEur: nanoEur(),
  });
}

export const SAMPLE_REGISTRATION = {
  id: SAMPLE_ID,
  step: 2,
  untilStep: 98,
  key: SAMPLE_ID,
  meterKey: SAMPLE_ID,
  neighbourhood: 1,
  latitudeMicroDeg: 45_070_000,
  longitudeMicroDeg: 7_690_000,
  connectionW: 6000,
  pvWp: 3000,
  batteryWh: 10_000,
  heating: 'heat_pump',
  residents: 3,
  areaM2: 90,
  yearBuilt: 1975,
  creditLimitNanoEur: '200000000000',
};
