/** Words for remedies that need time to pass, which on a testnet's manual clock it does only on request. */

let isManual = false;

/** Records that the nodes of this process belong to a testnet with a manual clock. */
export function noteManualClock(value: boolean): void {
  isManual = value;
}

/** Advice to let time pass, such as "wait" in "wait until its step opens". */
export function adviseWait(): string {
  return isManual ? 'advance the clock (wattmesh testnet advance)' : 'wait';
}

export function isClockManual(): boolean {
  return isManual;
}
