/** Words a mismatch between a meter's registers and its power, and blames only what the messages prove. */
import type { MeterSource } from './meter-source.ts';
import type { Mismatch } from './power-check.ts';
import type { SetupProblem } from './setup-problems.ts';

const REGISTER_REMEDY =
  'check that the device reports its energy, and in which unit; a stuck register may need the device to be reconfigured or updated';

function adviseOnPower({ map }: MeterSource): string {
  const removal =
    map === 'wattmesh'
      ? 'leave powerW out of its messages'
      : 'give the meter a mapping without the power in metering.meters, and restart the node (docs/reference/meters.md#other-devices)';
  return `restart the device, and if its power freezes again, ${removal}`;
}

export function describeMismatch(meter: MeterSource, mismatch: Mismatch): SetupProblem {
  const { isShort, countedWh, shownWh, steadyW, frozen } = mismatch;
  const describe = (text: string, remedy: string): SetupProblem => ({
    code: 'METER_REGISTER',
    message: `meter ${meter.meterId} ${text}`,
    remedy,
  });

  if (frozen !== undefined && !isShort) {
    const when = frozen === 'exporting' ? ' while the home exports' : '';
    const text = `has a power that freezes${when}: it stayed at ${steadyW} W while the register went on counting`;
    return { ...describe(text, adviseOnPower(meter)), cause: 'power-frozen' };
  }

  if (shownWh === 0) return describe('counts no energy', REGISTER_REMEDY);

  const comparison = `counted ${countedWh} Wh while its power added up to about ${shownWh} Wh`;
  if (steadyW === undefined) return describe(comparison, REGISTER_REMEDY);

  return describe(
    `has a wrong register, or a power that is frozen at ${steadyW} W: it ${comparison}`,
    `compare the register with the utility's meter; if it is wrong, ${REGISTER_REMEDY}; if it is right, ${adviseOnPower(meter)}`,
  );
}
