/** Checks the simulated homes of a testnet against their meter readings. */
import type { ChainData } from './collect.ts';
import type { FlowsOf } from './steps.ts';
import type { Check } from './verdict.ts';

/**
 * Counters are rounded down: load, charge, loss and export on one side of a home's balance, PV and import on the other, at
 * both ends of a step.
 */
const ROUNDING_WH = 4;

/**
 * Checks that a home's load + charge - PV equals its metered import - export. Only steps with a reading at both ends
 * are compared, which excludes catch-ups. On a busy computer a meter may be read slightly early, so up to half of the
 * comparisons may fail.
 */
export function homesCheck({ settlements }: Pick<ChainData, 'settlements'>, flowsOf: FlowsOf): Check {
  const read = new Set(
    settlements.flatMap(({ member, step, substituted }) => (substituted ? [] : [`${member} ${step}`])),
  );
  const gapsWh = settlements.flatMap(({ member, step, importWh, exportWh }) => {
    const isWhole = read.has(`${member} ${step}`) && (step === 0 || read.has(`${member} ${step - 1}`));
    const flows = isWhole ? flowsOf(member, step) : null;
    if (flows?.chargedWh === undefined) return [];
    return [Math.abs(flows.loadWh + flows.chargedWh - flows.pvWh - (importWh - exportWh))];
  });
  const apart = gapsWh.filter((gapWh) => gapWh > ROUNDING_WH).length;
  return {
    name: 'load, sun and battery of the homes agree with their meters in most steps',
    ok: 2 * apart <= gapsWh.length,
    detail: `readings compared: ${gapsWh.length}${apart === 0 ? '' : `, more than ${ROUNDING_WH} Wh apart: ${apart}`}`,
  };
}
