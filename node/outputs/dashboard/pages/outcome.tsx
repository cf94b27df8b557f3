/** Headline figures of the Live and Member pages: saving, shared energy, members worse off, and the day's energy. */
import type { ReactNode } from 'react';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import type { Outcome } from '../../../daemon/rpc/schema/outcome.ts';
import { Await, Figure, Figures, Panel } from '../app/parts.tsx';
import { useRange } from '../app/range.tsx';
import { DayChart, isSeveralDays } from '../charts/day-chart.tsx';
import { count, energy, money } from '../format.ts';
import { messages } from '../messages.ts';
import { useRpc } from '../rpc/queries.ts';

const text = messages.outcome;

/** Without `member`: the whole community. */
type Subject = { member?: string };

/** The totals do not depend on `steps`. */
const useOverview = (subject: Subject) =>
  useRpc('community_getOverview', { ...subject, steps: 1 }, { fresh: 'step' });

const costText = (nanoEur: string): string =>
  nanoEur.startsWith('-') ? text.earned(money(nanoEur.slice(1))) : text.paid(money(nanoEur));

/** `children` are further figures. */
export function OutcomeFigures({ children, ...subject }: Subject & { children?: ReactNode }) {
  const overview = useOverview(subject);
  const community = useOverview({}).data;
  return (
    <Await query={overview}>
      {({ outcome, asOf }) =>
        outcome.members === 0 ? (
          <p className="quiet below">{text.savingLater}</p>
        ) : (
          <Figures source={asOf}>
            <Saving outcome={outcome} />
            <Figure label={text.shared} value={energy(outcome.sharedWh)} hint={text.sharedHint} />
            {children}
            {community && <WorseOff {...community} />}
          </Figures>
        )
      }
    </Await>
  );
}

/** What the figures cover, and why members may be worse off. */
export function OutcomeNotes(subject: Subject) {
  const outcome = useOverview(subject).data?.outcome;
  const community = useOverview({}).data;
  if (!outcome?.members) return null;

  return (
    <p className="quiet below">
      {text.basis} {outcome.estimatedReadings > 0 && text.estimated(count(outcome.estimatedReadings))}{' '}
      {community?.outcome.membersWorseOff && community.fundNanoEur !== null
        ? text.lossCauses(money(community.fundNanoEur))
        : null}
    </p>
  );
}

/** Smaller losses are shown, but not as an alarm: an invoice rounds them to zero. */
const HALF_CENT_NANO_EUR = 5_000_000;
/** The smallest amount that `money` shows. */
const LEAST_SHOWN_NANO_EUR = 100_000;

const formatLoss = (nanoEur: string): string =>
  Number(nanoEur) < LEAST_SHOWN_NANO_EUR ? `< ${money(String(LEAST_SHOWN_NANO_EUR))}` : money(nanoEur);

function WorseOff({
  outcome: { membersWorseOff, members },
  largestLossNanoEur,
}: Result<'community_getOverview'>) {
  if (membersWorseOff === null || largestLossNanoEur === null) return null;
  return (
    <Figure
      label={text.worseOff}
      value={text.of(count(membersWorseOff), count(members))}
      hint={membersWorseOff === 0 ? text.worseOffHint : text.largestLoss(formatLoss(largestLossNanoEur))}
      bad={Number(largestLossNanoEur) >= HALF_CENT_NANO_EUR}
    />
  );
}

function Saving({ outcome: { savingNanoEur, standAloneNanoEur, costNanoEur } }: { outcome: Outcome }) {
  if (savingNanoEur === null || standAloneNanoEur === null) {
    return <Figure label={text.saving} value="–" hint={text.unknown} />;
  }

  const isTinyLoss = savingNanoEur.startsWith('-') && -Number(savingNanoEur) < LEAST_SHOWN_NANO_EUR;
  return (
    <Figure
      label={text.saving}
      value={isTinyLoss ? text.loss(formatLoss(savingNanoEur.slice(1))) : money(savingNanoEur)}
      hint={text.savingHint(costText(costNanoEur), costText(standAloneNanoEur))}
      bad={-Number(savingNanoEur) >= HALF_CENT_NANO_EUR}
    />
  );
}

export function DayPanel(subject: Subject) {
  const range = useRange();
  const steps = range && { toStep: range.toStep, steps: range.length };
  const overview = useRpc(
    'community_getOverview',
    { ...subject, ...steps },
    { fresh: 'step', enabled: !!range },
  );

  return (
    <Panel title={overview.data && isSeveralDays(overview.data.day) ? text.days : text.day} wide>
      <Await query={overview}>{({ day }) => <DayChart day={day} />}</Await>
    </Panel>
  );
}
