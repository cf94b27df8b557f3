/** Records what a testnet's agent decided, negotiated and was refused, for a run's checks and results. */
import { listParties } from '../../chain/market/parties.ts';
import { orderWindow, stepAt } from '../../chain/market/windows.ts';
import { accountName } from '../../chain/protocol/accounts.ts';
import { kindOf, payloadOf } from '../../chain/protocol/codec.ts';
import type { Genesis } from '../../chain/protocol/types.ts';
import { MIB } from '../../platform/files/read-file.ts';
import type { Logger } from '../../platform/log/logger.ts';
import { chainClock } from '../../platform/time/clock.ts';
import { openDecisionFile } from '../roles/member/decision-file.ts';
import type { DecisionSink } from '../roles/member/decision-record.ts';
import type { AgentRecorder } from '../roles/member/options.ts';
import type { Talk } from '../rpc/schema/lab-activity.ts';
import { recordIntents } from './intents.ts';
import type { Journal } from './journal.ts';

type Decision = Parameters<AgentRecorder['onTalks']>[0][number];

export function describeTalk({ step, kind, account }: Decision): Talk {
  return { step, kind, ...(account !== null && { partner: accountName(account) }) };
}

/** A testnet may be left running. */
const MAX_RECORD_BYTES = 32 * MIB;

/** Reasons quote private limits, so they get a file of their own: the journal is served without a token. */
export function openDecisionRecord(path: string, log: Pick<Logger, 'warn'>): DecisionSink {
  return openDecisionFile(path, {
    maxBytes: MAX_RECORD_BYTES,
    onLost: (err, step) =>
      log.warn({ err, step }, "cannot record the agent's decisions: reports will lack this step"),
  });
}

export function recordDecisions(journal: Journal, genesis: Genesis): AgentRecorder {
  let nextStep = 0;
  let paused: { step: number; isShort: boolean } | null = null;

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
    onPaused(found) {
      const step = Math.max(0, stepAt(genesis, chainClock.wallMs()));
      if (step === paused?.step && (paused.isShort || found === null)) return;
      paused = { step, isShort: found !== null };

      const shortfall = found && {
        register: found.register,
        countedWh: found.countedWh,
        shownWh: found.shownWh,
      };
      journal.note({ event: 'paused', step, ...(shortfall && { shortfall }) });
    },
    onRefused: (refusal) => journal.note({ event: 'refused', refusal }),
  };
}
