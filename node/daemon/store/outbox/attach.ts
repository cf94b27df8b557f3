/** Connects the outbox to a core and to the disk, in the daemon and in the simulator. */

import type { CoreEvent, Effect } from '../../../chain/core/events.ts';
import type { LightCore } from '../../../chain/core/light/node.ts';
import type { Core } from '../../../chain/core/node.ts';
import type { OutboxLimits } from '../../../chain/core/outbox/machine.ts';
import { withOutbox } from '../../../chain/core/outbox/outbox.ts';
import { violation } from '../../../chain/market/violation.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import type { ChainStore } from '../chain/chain-store.ts';
import { checkNext } from '../chain/next-block.ts';
import type { OutboxStore } from './outbox-store.ts';

export type OutboxEffect = Extract<Effect, { type: 'saveOutbox' | 'loadBlock' }>;

export function attachOutbox(
  core: Core | LightCore,
  { stored }: OutboxStore,
  limits: Partial<OutboxLimits> = {},
): Core {
  if ('account' in core) return withOutbox(core, { stored, limits, lightAccount: core.account });
  return withOutbox(core, { stored, limits, checkNext: (body) => checkNext(core, body) });
}

/** Resolves with the event that answers the effect. A failure is part of that answer, and is passed to `onError` too. */
export async function performOutboxEffect(
  { outbox, store }: { outbox: OutboxStore; store: ChainStore },
  effect: OutboxEffect,
  onError: (error: unknown) => void,
): Promise<CoreEvent> {
  try {
    if (effect.type === 'saveOutbox') {
      await outbox.save(effect);
      return { type: 'outboxSaved', failure: null };
    }

    const block = await store.block(effect.height, effect.id);
    return { type: 'blockLoaded', transactions: block?.transactions ?? null };
  } catch (error) {
    onError(error);
    if (effect.type === 'loadBlock') return { type: 'blockLoaded', transactions: null };

    const code = error instanceof WattmeshError ? error.code : 'STORE_IO_FAILED';
    const failure = violation(code, `the outbox cannot be written: ${(error as Error).message}`);
    return { type: 'outboxSaved', failure };
  }
}
