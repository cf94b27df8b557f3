/** What the node has signed for the regulator, and what the chain has made of it. */
import type { ParamsInput, Result } from '../../../../daemon/rpc/schema/methods.ts';
import { Failure, HashLink, Notice } from '../../app/parts.tsx';
import { type Attempt, useSubmission } from '../../forms/submission.ts';
import { messages } from '../../messages.ts';
import { call } from '../../rpc/client.ts';
import { useRpc } from '../../rpc/queries.ts';
import { followDecree } from './follow-decree.ts';

const text = messages.regulator.decree;
const LOG_ROWS = 100;

type Decree = Result<'regulator_propose'>;

export interface Proposal {
  readonly action: ParamsInput<'regulator_propose'>['action'];
  /** Such as "Expel n11 (p-0010)". */
  readonly name: string;
}

export const useProposal = () =>
  useSubmission(({ action }: Proposal) => call('regulator_propose', { action }));

/** The part of the log in which the action will stand. */
function chooseLogFilter({ action }: Proposal) {
  if ('member' in action) return { member: action.member };
  return { kind: action.kind === 'admit' ? ('admit' as const) : ('policy' as const) };
}

function Submitted({ proposal, decree, id }: { proposal: Proposal; decree: Decree; id: string }) {
  const log = useRpc('regulator_listActions', { ...chooseLogFilter(proposal), limit: LOG_ROWS }).data;
  const nextStep = useRpc('regulator_getPolicy', {}).data?.nextStep;
  const transaction = useRpc('tx_get', { id });
  const link = <HashLink what="tx" hash={id} />;

  const fate = log && nextStep !== undefined ? followDecree(id, log, nextStep) : undefined;
  if (fate?.state === 'over' && !decree.repeated) return null;

  // The form sent the id of an earlier request whose answer was lost.
  if (fate?.state === 'over') {
    return (
      <Notice>
        {text.repeated(proposal.name)} {link}
      </Notice>
    );
  }

  if (fate && 'entry' in fate) {
    return (
      <Notice tone="good">
        {text.signed(proposal.name)} {text.fates[fate.state](fate.fromStep)} {link}
      </Notice>
    );
  }

  if (transaction.error?.code === 'TX_NOT_FOUND') {
    return (
      <Notice tone="bad">
        {text.dropped(proposal.name)} {link}
      </Notice>
    );
  }

  const isWaiting = (transaction.data?.status ?? 'pending') === 'pending';
  return (
    <Notice tone="good">
      {text.signed(proposal.name)} {isWaiting && `${text.waiting} ${describeStart(decree)}`} {link}
    </Notice>
  );
}

function describeStart({ fromStep, earliestStep }: Decree): string {
  if (fromStep !== null) return text.fates.scheduled(fromStep);
  return earliestStep === undefined ? '' : text.earliest(earliestStep);
}

export function DecreeResult({ attempt }: { attempt: Attempt<Proposal, Decree> | null }) {
  const { terms: proposal, answer: decree, failure = null } = attempt ?? {};
  if (proposal === undefined || decree === undefined) return <Failure failure={failure} />;
  if (decree.id !== null)
    return <Submitted key={decree.id} proposal={proposal} decree={decree} id={decree.id} />;

  return (
    <Notice>
      {text.signed(proposal.name)} {text.needs(decree.missing, decree.step)} {describeStart(decree)}{' '}
      {text.cosign} <code className="hash">wattmesh regulator cosign {decree.transaction}</code>
    </Notice>
  );
}
