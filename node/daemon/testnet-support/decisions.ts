/** Records what a testnet's agent decided, negotiated and was refused, for the checks of its orders and negotiation. */
import { listParties } from '../../chain/market/parties.ts';
import { orderWindow, stepAt } from '../../chain/market/windows.ts';
import { accountName } from '../../chain/protocol/accounts.ts';
import { kindOf, payloadOf } from '../../chain/protocol/codec.ts';
import type { Genesis } from '../../chain/protocol/types.ts';
import { chainClock } from '../../platform/time/clock.ts';
import type { AgentRecorder } from '../roles/member/options.ts';
import type { Talk } from '../rpc/schema/lab-activity.ts';
import { recordIntents } from './intents.ts';
import type { Journal } from './journal.ts';

type Decision = Parameters<AgentRecorder['onTalks']>[0][number];

export function describeTalk({ step, kind, account }: Decision): Talk {
  return { step, kind, ...(account !== null && { partner: accountName(account) }) };
}

export function recordDecisions(journal: Journal, genesis: Genesis): AgentRecorder {
  let nextStep = 0;
  let pausedStep: number | null = null;

  return {
    ...recordIntents(journal),
    onTalks(decisions, openStep) {
      if (openStep <= nextStep) return;

      const closed = decisions.filter(({ step }) => step >= nextStep && step < openStep);
      if (closed.length > 0) journal.note({ event: 'talked', talks: closed.map(describeTalk) });
      nextStep = openStep;
    },
    onDecided(account, body) {
      const kind = kindOf(body) === 'order' ? 'order' : 'contract';
      const partner = listParties(body).find((party) => party !== accountName(account));
      const { energyWh } = payloadOf(body, kind);
      journal.note({ event: 'decided', trade: { kind, step: body.step, energyWh, partner } });

      // A node that syncs again from an old block sees past steps as open. Their orders have expired when they are signed.
      const { fromMs, untilMs } = orderWindow(genesis, body.step);
      if (chainClock.wallMs() > untilMs + (untilMs - fromMs))
        journal.note({ event: 'refused', refusal: { kind, step: body.step, code: 'TX_EXPIRED' } });
    },
    onPaused() {
      const step = Math.max(0, stepAt(genesis, chainClock.wallMs()));
      if (step !== pausedStep) journal.note({ event: 'paused', step });
      pausedStep = step;
    },
    onRefused: (refusal) => journal.note({ event: 'refused', refusal }),
  };
}
