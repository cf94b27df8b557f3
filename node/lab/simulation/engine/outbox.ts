/** A simulated node's outbox, with the daemon's store on a disk of its own. */

import type { Core } from '../../../chain/core/node.ts';
import { attachOutbox, type OutboxEffect, performOutboxEffect } from '../../../daemon/store/outbox/attach.ts';
import { openOutboxStore } from '../../../daemon/store/outbox/outbox-store.ts';
import { isLackOfSpace } from '../../../platform/files/no-space.ts';
import { isLight, type Machine } from './world.ts';

/** Returns the core with its outbox, or as it is on a node that has none. */
export async function openOutbox(machine: Machine, core: Core): Promise<Core> {
  if (!isLight(machine) && !machine.options.hasOutbox) return core;

  machine.outbox = await openOutboxStore(
    async () => machine.outboxDisk.open(),
    machine.world.rules.genesisRoot,
  );
  return attachOutbox(core, machine.outbox);
}

export function serveOutbox(machine: Machine, effect: OutboxEffect): void {
  const { world, boots } = machine;
  const isRead = effect.type === 'loadBlock';
  const onError = (error: unknown): void => {
    // A block may be corrupt, and the disk may be full. The outbox handles both.
    if (machine.boots === boots && !isRead && !isLackOfSpace(error))
      world.observer.onThrow(machine, 'outbox', error);
  };

  world.busy = true;
  if (isRead) machine.reads++;
  void performOutboxEffect({ outbox: machine.outbox!, store: machine.store! }, effect, onError).then(
    (event) => {
      if (machine.boots !== boots) return;
      if (isRead) machine.reads--;
      machine.deliver(event);
    },
  );
}
