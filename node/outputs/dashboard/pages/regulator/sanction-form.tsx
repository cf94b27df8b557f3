/** Suspends or expels a member, or lifts either. It says beforehand what will happen, and when. */
import { useState } from 'react';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import {
  findSuspensionEnd,
  WAITING_DECREES,
  warnOfShortening,
} from '../../../../daemon/rpc/suspension-warning.ts';
import { MemberChoice } from '../../app/member-choice.tsx';
import { useDisplayName } from '../../app/names.ts';
import { shortHash, toSentence } from '../../format.ts';
import { Confirm, OnceButton } from '../../forms/controls.tsx';
import { Field, NumberField } from '../../forms/fields.tsx';
import { readNumber } from '../../forms/read-number.ts';
import { handleSubmit, useSubmission } from '../../forms/submission.ts';
import { messages } from '../../messages.ts';
import { call, isUnanswered, type RpcFailure } from '../../rpc/client.ts';
import { useMembers } from '../../rpc/members.ts';
import { useRpc } from '../../rpc/queries.ts';
import { DecreeResult, type Proposal } from './decree-result.tsx';
import { useEvidence } from './evidence.ts';

const text = messages.regulator;
const KINDS = ['suspend', 'lift', 'expel'] as const;
/** The chain's limit, `MAX_SUSPENSION_STEPS`. Importing it would add the market's rules to the page. */
const MAX_STEPS = 672;

type Kind = (typeof KINDS)[number];
type Policy = Result<'regulator_getPolicy'>;

/** The fields as they were typed. The member and the duration have defaults that come from the node. */
interface Draft {
  readonly kind: Kind;
  readonly member?: string;
  readonly evidence: string;
  readonly steps?: string;
}

const BLANK: Draft = { kind: 'suspend', evidence: '' };

/** `key` names a suspension as it was typed. */
type Sanction = Proposal & { readonly key?: string };

/** The ends of the suspensions without an answer. They outlast the form, as their request ids do. */
const unansweredEnds = new Map<string, number>();

async function sendSanction({ action, key = '' }: Sanction) {
  try {
    const decree = await call('regulator_propose', { action });
    unansweredEnds.delete(key);
    return decree;
  } catch (error) {
    const failure = error as RpcFailure;
    if (action.kind === 'suspend' && isUnanswered(failure)) unansweredEnds.set(key, action.untilStep);
    // That end has passed. Other refusals do not tell whether an earlier attempt arrived.
    if (failure.code === 'RPC_INVALID_PARAMS') unansweredEnds.delete(key);
    throw failure;
  }
}

function KindChoice({ kind, onChange }: { kind: Kind; onChange(kind: Kind): void }) {
  return (
    <label>
      {text.act}
      <select value={kind} onChange={({ target }) => onChange(target.value as Kind)}>
        {KINDS.map((name) => (
          <option key={name} value={name}>
            {text.sanctions[name]}
          </option>
        ))}
      </select>
    </label>
  );
}

/** Undefined until the node has answered for this member. */
function useStanding(id: string) {
  const waiting = useRpc('tx_getPending', WAITING_DECREES).data?.items;
  const member = useRpc('prosumer_get', { id }, { enabled: id !== '' }).data;
  return waiting && member?.id === id
    ? { ...member, suspensionEnd: findSuspensionEnd(member, waiting) }
    : undefined;
}

function LiftPreview({ member, name }: { member: string; name: string }) {
  const { status, expulsionStep } = useStanding(member) ?? {};
  if (status === undefined) return null;

  const effects = [
    status === 'suspended' && text.preview.lift(name),
    expulsionStep !== undefined && text.preview.cancel(name, expulsionStep),
  ].filter((effect) => effect !== false);
  return effects.length > 0 ? effects.join(' ') : text.preview.nothingToLift(name);
}

/** Reads the fields. `proposal` is undefined while one of them is not ready. */
function useSanction(draft: Draft, { nextStep, timeLockSteps }: Policy) {
  const firstMember = useMembers().data?.[0]?.id;
  const lastOpenStep = useRpc('market_listOpenSteps', {}).data?.items.at(-1)?.step ?? nextStep;
  const evidence = useEvidence(draft.evidence);

  const { kind, member = firstMember ?? '' } = draft;
  const who = useDisplayName()(member);
  // The node refuses a suspension that could be over before a block includes it.
  const rule = { min: Math.max(1, lastOpenStep + 1 - nextStep), max: MAX_STEPS };
  const typedSteps = draft.steps ?? String(rule.min);
  const steps = readNumber(typedSteps, rule).value;

  // The end moves with the steps, and the node recognises only the same request as a repetition.
  const key = JSON.stringify([member, evidence.id, draft.steps && steps]);
  const untilStep = steps === undefined ? undefined : (unansweredEnds.get(key) ?? nextStep + steps);

  const build = (): Sanction | undefined => {
    if (member === '') return undefined;
    if (kind === 'lift') return { action: { kind, member }, name: text.names.lift(who) };
    if (evidence.id === undefined) return undefined;
    if (kind === 'expel')
      return { action: { kind, member, evidence: evidence.id }, name: text.names.expel(who) };
    if (untilStep === undefined) return undefined;

    return {
      key,
      action: { kind, member, untilStep, evidence: evidence.id },
      name: text.names.suspend(who, untilStep),
    };
  };

  const preview = {
    suspend: untilStep !== undefined && text.preview.suspend(who, nextStep, untilStep),
    lift: <LiftPreview member={member} name={who} />,
    expel: text.preview.expel(who, nextStep + timeLockSteps),
  }[kind];
  const presentEnd = useStanding(member)?.suspensionEnd ?? 0;
  const warning =
    kind === 'suspend' && untilStep !== undefined ? warnOfShortening(who, presentEnd, untilStep) : null;
  return { member, rule, typedSteps, evidence, preview, warning, proposal: build() };
}

export function SanctionForm({ policy }: { policy: Policy }) {
  const [draft, setDraft] = useState(BLANK);
  const [isTried, setIsTried] = useState(false);
  const [asked, setAsked] = useState<Proposal | null>(null);
  const submission = useSubmission(sendSanction, 'wattmesh-sanction');
  const { isSending, isSpent, submit, release } = submission;
  const { member, rule, typedSteps, evidence, preview, warning, proposal } = useSanction(draft, policy);
  const { kind } = draft;
  // After a reload the fields are blank, and their preview would seem to be that of the signed action.
  const hasPreview = member !== '' && !isSpent && (draft !== BLANK || submission.attempt === null);

  const edit = (change: Partial<Draft>) => {
    setDraft({ ...draft, ...change });
    release();
  };

  const send = () => {
    setIsTried(true);
    if (proposal === undefined || isSending || isSpent) return;

    (kind === 'expel' || warning !== null ? setAsked : submit)(proposal);
  };

  return (
    <form className="form" aria-label={text.sanction} onSubmit={handleSubmit(send)}>
      <MemberChoice label={messages.market.member} value={member} onChange={(id) => edit({ member: id })} />
      <KindChoice kind={kind} onChange={(next) => edit({ kind: next })} />
      {kind !== 'lift' && (
        <Field
          label={text.evidence}
          placeholder={text.evidenceHint}
          value={draft.evidence}
          problem={isTried || draft.evidence !== '' ? evidence.problem : undefined}
          onChange={(typed) => edit({ evidence: typed })}
        />
      )}
      {kind === 'suspend' && (
        <NumberField
          label={text.forSteps}
          rule={rule}
          value={typedSteps}
          onChange={(steps) => edit({ steps })}
        />
      )}
      <OnceButton type="submit" isAvailable={!isSpent} aria-busy={isSending}>
        {text.sanctions[kind]}
      </OnceButton>
      {hasPreview && (
        <p className="quiet">
          {preview} {kind !== 'lift' && evidence.id && text.cites(shortHash(evidence.id))}
        </p>
      )}
      {hasPreview && warning && <p className="notice">{toSentence(warning)}</p>}
      <DecreeResult of={submission} />
      {asked && (
        <Confirm
          title={`${asked.name}?`}
          action={asked.name}
          onClose={(isConfirmed) => {
            setAsked(null);
            if (isConfirmed) submit(asked);
          }}
        >
          <p>{warning === null ? preview : toSentence(warning)}</p>
        </Confirm>
      )}
    </form>
  );
}
