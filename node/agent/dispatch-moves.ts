/** What one interval lets a battery do, and what each change of its charge costs. */
import { type Battery, chargeLossWh, mostTakenWh, powerLimitWh } from '../household/battery.ts';

/** The forecast of one interval. */
export interface DispatchInterval {
  /** Load minus PV, signed Wh. */
  readonly netLoadWh: number;
  /** Expected price of an imported kWh; may be negative. */
  readonly buyMicroEurPerKwh: number;
  /** Expected price of an exported kWh; may be negative, and may lie above the price of import. */
  readonly sellMicroEurPerKwh: number;
}

/** What the member lets its battery do beyond the own surplus and the own deficit. */
export interface DispatchPermissions {
  /** Nominal length of each interval. */
  readonly durationMs: number;
  /** False: charges from the own surplus only. */
  readonly mayChargeFromGrid: boolean;
  /** False: discharges into the own deficit only. */
  readonly mayExportFromBattery: boolean;
}

/** The moves of one interval. A move is a signed change of the charge in Wh; charging and discharging exclude each other. */
export interface Moves extends DispatchInterval {
  readonly efficiencyBps: number;
  readonly wearMicroEurPerKwh: number;
  /** Greatest energy into the terminals. */
  readonly takenLimitWh: number;
  /** Greatest increase of the charge. */
  readonly gainLimitWh: number;
  /** Greatest decrease of the charge. */
  readonly dischargeLimitWh: number;
  /** The seed's move: covers the deficit or stores the surplus, as far as power goes. */
  readonly balanceWh: number;
}

/** Lists the moves that power, capacity and permissions allow; those that the charge forbids are clipped later. */
export function createMoves(
  battery: Battery,
  interval: DispatchInterval,
  permissions: DispatchPermissions,
): Moves {
  const { capacityWh, efficiencyBps, wearMicroEurPerKwh } = battery;
  const { netLoadWh, buyMicroEurPerKwh, sellMicroEurPerKwh } = interval;
  const limitWh = powerLimitWh(battery.powerW, permissions.durationMs);
  const deficitWh = Math.max(0, netLoadWh);
  const surplusWh = Math.max(0, -netLoadWh);
  const mostWh = Math.min(limitWh, mostTakenWh(capacityWh, efficiencyBps));
  const takenLimitWh = permissions.mayChargeFromGrid ? mostWh : Math.min(mostWh, surplusWh);
  const mostDischargeWh = Math.min(limitWh, capacityWh);
  const storableWh = Math.min(surplusWh, takenLimitWh);
  return {
    netLoadWh,
    buyMicroEurPerKwh,
    sellMicroEurPerKwh,
    efficiencyBps,
    wearMicroEurPerKwh,
    takenLimitWh,
    gainLimitWh: takenLimitWh - chargeLossWh(takenLimitWh, efficiencyBps),
    dischargeLimitWh: permissions.mayExportFromBattery
      ? mostDischargeWh
      : Math.min(mostDischargeWh, deficitWh),
    balanceWh:
      netLoadWh > 0
        ? -Math.min(netLoadWh, mostDischargeWh)
        : storableWh - chargeLossWh(storableWh, efficiencyBps),
  };
}

/** A move cut to what the charge allows: not below empty, not above full. */
export function clipMove(moveWh: number, storedWh: number, capacityWh: number): number {
  return Math.max(-storedWh, Math.min(moveWh, capacityWh - storedWh));
}

/** What the meter charges when the terminals take (> 0) or give (< 0) this much: nanoEUR, exactly. */
function gridCost(moves: Moves, terminalWh: number): number {
  const netWh = moves.netLoadWh + terminalWh;
  return netWh * (netWh > 0 ? moves.buyMicroEurPerKwh : moves.sellMicroEurPerKwh);
}

/**
 * Energy at the terminals for a move within the limits. Because the loss is rounded, several amounts taken may add the
 * same to the charge: the cheapest counts. The cost is linear but for the kink where the meter stands still, so the
 * ends and the kink suffice; among equals the amount nearest to the kink, then the smallest.
 */
export function terminalOfMove(moves: Moves, moveWh: number): number {
  if (moveWh <= 0) return moveWh;
  const leastWh = mostTakenWh(moveWh - 1, moves.efficiencyBps) + 1;
  const mostWh = Math.min(mostTakenWh(moveWh, moves.efficiencyBps), moves.takenLimitWh);
  if (leastWh >= mostWh) return leastWh;
  let takenWh = Math.max(leastWh, Math.min(-moves.netLoadWh, mostWh));
  let cost = gridCost(moves, takenWh);
  for (const otherWh of [leastWh, mostWh]) {
    const otherCost = gridCost(moves, otherWh);
    if (otherCost < cost) {
      takenWh = otherWh;
      cost = otherCost;
    }
  }
  return takenWh;
}

/** Cost of a move within the limits: import less export, and wear; nanoEUR, exactly. */
export function moveCost(moves: Moves, moveWh: number): number {
  const cost = gridCost(moves, terminalOfMove(moves, moveWh));
  return moveWh < 0 ? cost - moveWh * moves.wearMicroEurPerKwh : cost;
}
