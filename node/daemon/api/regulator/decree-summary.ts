/** A decree's kind, and the step in which it takes effect. */
import { kindOf, payloadOf } from '../../../chain/protocol/codec.ts';
import type { TransactionBody } from '../../../chain/protocol/types.ts';
import { genesisOf, type NodeAccess, tipState } from '../../access/node-access.ts';
import type { Result } from '../../rpc/schema/methods.ts';

type Decree = Result<'regulator_propose'>;

/** A `suspend` with this `untilStep` lifts the current suspension. */
export const LIFTED = 0;
/** An `upgrade` with this `fromStep` cancels the pending upgrade. */
export const CANCELLED = 0;

export function summariseDecree(body: TransactionBody): Pick<Decree, 'kind' | 'fromStep'> {
  const kind = kindOf(body);
  if (kind === 'policy') return { kind, fromStep: payloadOf(body, kind).fromStep };
  if (kind === 'upgrade') {
    const { fromStep } = payloadOf(body, kind);
    return fromStep === CANCELLED ? { kind: 'cancelUpgrade', fromStep: null } : { kind, fromStep };
  }

  if (kind === 'admitWithLimit') return { kind: 'admit', fromStep: null };
  const isLift = kind === 'suspend' && payloadOf(body, kind).untilStep === LIFTED;
  return { kind: isLift ? 'lift' : kind, fromStep: null };
}

/** These decrees count from the block that includes them, so their step is not known when they are signed. */
export function buildEarliestStep(access: NodeAccess, body: TransactionBody): Pick<Decree, 'earliestStep'> {
  const { kind } = summariseDecree(body);
  const { nextToClear } = tipState(access).market();

  if (kind === 'expel') return { earliestStep: nextToClear + genesisOf(access).params.timeLockSteps };
  return ['admit', 'suspend', 'lift'].includes(kind) ? { earliestStep: nextToClear } : {};
}
