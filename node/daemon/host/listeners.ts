/** Passes on the effects that the core does not rely on. An error in one is logged, and loses no other. */
import type { Effect, Notice } from '../../chain/core/events.ts';
import type { Logger } from '../../platform/log/logger.ts';
import type { Network } from '../../platform/p2p/interface.ts';
import { isEndedLink } from '../../platform/p2p/transport/stream-errors.ts';
import { markBug } from '../../platform/util/bugs.ts';

export interface Listeners {
  network: Network;
  log: Logger;
  onNotice(notice: Notice): void;
}

type ListenerEffect = Extract<Effect, { type: 'verdict' | 'penalise' | 'notify' | 'received' | 'caught' }>;

export function callListener(log: Logger, listener: string, call: () => unknown): void {
  try {
    call();
  } catch (err) {
    if (isEndedLink(err)) log.debug({ listener, err }, 'a link has closed');
    else log.error({ listener, ...markBug(err) }, 'a listener failed');
  }
}

function deliver({ network, log, onNotice }: Listeners, effect: ListenerEffect): void {
  switch (effect.type) {
    case 'verdict':
      return network.report(effect.messageId, effect.from, effect.verdict, effect);
    case 'penalise':
      return network.penalise(effect.peer, effect.points, effect.reason, effect.code);
    case 'notify':
      return onNotice(effect.notice);
    case 'received': {
      const { kind, ...fields } = effect.arrival;
      return log.debug(fields, `${kind} received`);
    }
    case 'caught':
      return log.warn(markBug(effect.error), `cannot ${effect.action}`);
  }
}

export function tellListeners(listeners: Listeners, effect: ListenerEffect): void {
  callListener(listeners.log, effect.type, () => deliver(listeners, effect));
}
