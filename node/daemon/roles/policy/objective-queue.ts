/** Tracks which on-chain rates this node set, so that it does not overwrite those set manually or by another node. */
import { bodyRoot, payloadOf } from '../../../chain/protocol/codec.ts';
import {
  type AnnouncedStep,
  type IncentiveRates,
  isSameRates,
  NO_RATES,
} from '../../../chain/protocol/incentives.ts';
import type { StateStore } from '../../../chain/protocol/state-interface.ts';
import type { TransactionBody } from '../../../chain/protocol/types.ts';

export function createAnnouncementQueue() {
  const own = new Map<number, IncentiveRates>();
  /** Steps that others announced or withdrew. The author is unknown if that was before this process started. */
  const held = new Map<number, 'other' | 'unknown'>();
  /** The last step of each announcement that this process issued, by root. */
  const issued = new Map<string, number>();
  let wanted: AnnouncedStep[] = [];

  const prune = (first: number): void => {
    for (const steps of [own, held]) for (const step of steps.keys()) if (step < first) steps.delete(step);
    for (const [root, lastStep] of issued) if (lastStep < first) issued.delete(root);
  };

  return {
    set(entries: AnnouncedStep[]): void {
      wanted = entries;
    },
    noteIssued(body: TransactionBody): void {
      issued.set(bodyRoot(body).toHex(), payloadOf(body, 'announce').entries.at(-1)!.step);
    },
    /** The state keeps no trace of a withdrawal, so only its transaction shows it. */
    noteIncluded(body: TransactionBody, isBeforeStart: boolean): void {
      if (issued.has(bodyRoot(body).toHex())) return;
      for (const { step } of payloadOf(body, 'announce').entries)
        held.set(step, isBeforeStart ? 'unknown' : 'other');
    },
    /** Allows replacing the rates of these steps, unless they are known to come from someone else. */
    adopt(state: StateStore, steps: ReadonlySet<number>): void {
      for (const step of steps) if (held.get(step) === 'unknown') held.delete(step);
      for (const entry of state.announced()) if (steps.has(entry.step)) own.set(entry.step, entry);
    },
    /** The wanted entries from step `first` on that the chain still lacks. */
    missing(state: StateStore, first: number): AnnouncedStep[] {
      if (wanted.length === 0) return wanted;

      const announced = new Map(state.announced().map((entry) => [entry.step, entry]));
      prune(first);

      wanted = wanted.filter((entry) => {
        if (held.has(entry.step)) return false;
        const current = announced.get(entry.step);
        if (isSameRates(entry, current ?? NO_RATES)) {
          own.set(entry.step, entry);
          return false;
        }

        const isReplaceable = current === undefined || isSameRates(current, own.get(entry.step) ?? NO_RATES);
        return entry.step >= first && isReplaceable;
      });
      return wanted;
    },
  };
}
