/** What the node has signed for the regulator, and what the other signers and the chain have made of it. */
import { useQuery } from '@tanstack/react-query';
import { Copyable } from '../../app/copyable.tsx';
import { Failure, HashLink, Notice, NotRenewed } from '../../app/parts.tsx';
import { toSentence } from '../../format.ts';
import { type Followed, FormResult } from '../../forms/result.tsx';
import { type Stage, type Submission, useSubmission } from '../../forms/submission.ts';
import { messages } from '../../messages.ts';
import { call, type RpcFailure } from '../../rpc/client.ts';
import { type Action, type Decree, type Fate, readFate } from './follow-decree.ts';

const text = messages.regulator.decree;
/** No event announces a cosignature. */
const COSIGN_POLL_MS = 3000;

const STAGES: Record<Fate['state'], Stage> = {
  unsigned: 'open',
  waiting: 'open',
  scheduled: 'done',
  'in force': 'done',
  refused: 'lapsed',
  dropped: 'lapsed',
  over: 'over',
};

export interface Proposal {
  readonly action: Action;
  /** Such as "Expel n11 (p-0010)". */
  readonly name: string;
}

export const useProposal = (storageKey: string) =>
  useSubmission(({ action }: Proposal) => call('regulator_propose', { action }), storageKey);

function describeStart({ fromStep, earliestStep }: Decree): string {
  if (fromStep !== null) return text.fates.scheduled(fromStep);
  return earliestStep === undefined ? '' : text.earliest(earliestStep);
}

function Progress({
  proposal: { name, action },
  decree,
  fate,
}: {
  proposal: Proposal;
  decree: Decree;
  fate: Fate;
}) {
  switch (fate.state) {
    case 'unsigned':
      return (
        <div className="notice">
          <span role="status">
            {text.signed(name)} {text.needs(fate.decree.missing, decree.step)} {describeStart(fate.decree)}
          </span>
          <Copyable name={text.cosign} value={`wattmesh regulator cosign ${decree.transaction}`} />
        </div>
      );
    case 'refused':
      return <Notice tone="bad">{text.refused(name, toSentence(fate.reason))}</Notice>;
    case 'waiting':
      return (
        <Notice tone="good">
          {text.signed(name)} {text.waiting} {describeStart(decree)} <HashLink what="tx" hash={fate.id} />
        </Notice>
      );
    case 'dropped':
      return (
        <Notice tone="bad">
          {text.dropped(name)} <HashLink what="tx" hash={fate.id} />
        </Notice>
      );
    case 'over':
      return (
        <Notice>
          {text.repeated(name)} {decree.id && <HashLink what="tx" hash={decree.id} />}
        </Notice>
      );
    default:
      return (
        <Notice tone="good">
          {text.signed(name)} {text.fates[fate.state](fate.fromStep)}{' '}
          {action.kind === 'suspend' && text.tradesStand}{' '}
          {fate.entry.transaction && <HashLink what="tx" hash={fate.entry.transaction} />}
        </Notice>
      );
  }
}

function Signed({ of, proposal, decree }: { of: Followed; proposal: Proposal; decree: Decree }) {
  const { data, error } = useQuery<Fate, RpcFailure>({
    queryKey: ['block', 'fate of a decree', decree.transaction],
    queryFn: () => readFate(proposal.action, decree),
    refetchInterval: ({ state }) => state.data?.state === 'unsigned' && COSIGN_POLL_MS,
    gcTime: 0,
  });

  // The command must not depend on a further answer of the node.
  const fate = data ?? (error && decree.id === null ? ({ state: 'unsigned', decree } as const) : undefined);

  // The form sent the id of an earlier request whose answer was lost, and must say that nothing came of this one.
  const isRepeatedInVain = fate?.state === 'over' && decree.repeated;
  const stage = isRepeatedInVain ? 'done' : fate === undefined ? 'open' : STAGES[fate.state];

  return (
    <FormResult of={of} stage={stage}>
      {fate === undefined ? (
        <Notice>{text.signed(proposal.name)}</Notice>
      ) : (
        <Progress proposal={proposal} decree={decree} fate={fate} />
      )}
      <NotRenewed error={error} />
    </FormResult>
  );
}

export function DecreeResult({ of }: { of: Pick<Submission<Proposal, Decree>, 'attempt' | 'follow'> }) {
  const { terms: proposal, answer: decree, failure = null } = of.attempt ?? {};
  if (proposal === undefined || decree === undefined) return <Failure failure={failure} />;

  return <Signed key={decree.transaction} of={of} proposal={proposal} decree={decree} />;
}
