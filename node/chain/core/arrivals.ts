/** Reports the blocks that a full or light core receives, if its host has asked for that. */
import { blockId } from '../protocol/codec.ts';
import type { SignedHeader } from '../protocol/types.ts';
import type { Effect } from './events.ts';
import type { Arrival, DEFERRED, Judgement } from './verdicts.ts';

interface ArrivalSink {
  readonly effects: Effect[];
  /** See `Core.reportArrivals`. */
  reportsArrivals: boolean;
}

export function reportBlock(
  { reportsArrivals, effects }: ArrivalSink,
  { header }: SignedHeader,
  source: Pick<Arrival, 'peer' | 'via'>,
  judgement: Judgement | typeof DEFERRED,
): void {
  if (!reportsArrivals) return;

  const block = { kind: 'block', id: blockId(header).toHex(), height: header.body.height } as const;
  effects.push({ type: 'received', arrival: { ...block, ...source, ...judgement } });
}
