/** Headline figures of the Live and Member pages: saving, shared energy, members worse off, and the day's energy. */

import { type ReactNode, useState } from 'react';
import { Link } from 'wouter';
import type { FigureKey } from '../../../chain/accounting/figures.ts';
import type { SharingOutcome } from '../../../daemon/rpc/schema/outcome.ts';
import { LATE_READING_RULE } from '../../../daemon/rpc/statement-text.ts';
import { nameFigure } from '../app/figures.ts';
import { Notes } from '../app/notes.tsx';
import { Await, Figure, Figures, Panel } from '../app/parts.tsx';
import { UnknownFigure } from '../app/unknown.tsx';
import { DayChart, isSeveralDays } from '../charts/day-chart.tsx';
import { count, energy, money } from '../format.ts';
import { messages } from '../messages.ts';
import { useEnding } from '../rpc/ended.ts';
import { useRpc } from '../rpc/queries.ts';
import { WORSE_OFF_HREF } from './home-savings.tsx';
import { useDay } from './use-day.ts';

const text = messages.outcome;

/** Without `member`: the whole community. */
type Subject = { member?: string };

/** The totals do not depend on `steps`. */
const useOverview = (subject: Subject) =>
  useRpc('community_getOverview', { ...subject, steps: 1 }, { fresh: 'step' });

const costText = (nanoEur: string): string =>
  nanoEur.startsWith('-') ? text.earned(money(nanoEur.slice(1))) : text.paid(money(nanoEur));

/** The saving of a finished run's summary, for the community or one member; undefined where it has none. */
function useRunSaving({ member }: Subject): string | undefined {
  const saving = useEnding()?.run?.saving;
  return (member === undefined ? saving : saving?.members.find((row) => row.member === member))
    ?.savingNanoEur;
}

/** `children` are further figures. */
export function OutcomeFigures({ children, ...subject }: Subject & { children?: ReactNode }) {
  const overview = useOverview(subject);
  const runSaving = useRunSaving(subject);
  return (
    <Await query={overview}>
      {({ outcome, asOf }) =>
        outcome.members === 0 ? (
          <p className="quiet below">{text.savingLater}</p>
        ) : (
          <Figures source={asOf}>
            {runSaving === undefined ? (
              <MeteredSaving outcome={outcome} />
            ) : (
              <Saving
                figure="savingsWithStoresNanoEur"
                nanoEur={runSaving}
                hint={subject.member === undefined ? text.runHint : text.ownRunHint}
              />
            )}
            <Figure label={nameFigure('sharedWh')} value={energy(outcome.sharedWh)} hint={text.sharedHint} />
            {children}
            <WorseOff isOfRun={runSaving !== undefined} />
          </Figures>
        )
      }
    </Await>
  );
}

/** What the figures cover, and why members may be worse off. */
export function OutcomeNotes({ children, ...subject }: Subject & { children?: ReactNode }) {
  const outcome = useOverview(subject).data?.outcome;
  const community = useOverview({}).data;
  const hasRunSaving = useRunSaving(subject) !== undefined;
  const hasEnded = useEnding() !== undefined;
  if (!outcome?.members) return null;

  const { costNanoEur, standAloneNanoEur, estimatedReadings } = outcome;
  return (
    <div className="below">
      <Notes title={text.notes}>
        {hasRunSaving && <p>{text.runBasis}</p>}
        {!hasRunSaving && standAloneNanoEur !== null && (
          <p>{text.basis(costText(costNanoEur), costText(standAloneNanoEur))}</p>
        )}
        {estimatedReadings > 0 && (
          <p>
            {text.estimated(count(estimatedReadings))} {LATE_READING_RULE}
          </p>
        )}
        {!hasEnded && community?.outcome.membersWorseOff && community.fundNanoEur !== null ? (
          <p>{text.lossCauses(money(community.fundNanoEur))}</p>
        ) : null}
        {children}
      </Notes>
    </div>
  );
}

/** Smaller losses are shown, but not as an alarm: an invoice rounds them to zero. */
const HALF_CENT_NANO_EUR = 5_000_000;
/** The smallest amount that `money` shows. */
const LEAST_SHOWN_NANO_EUR = 100_000;

const formatLoss = (nanoEur: string): string =>
  Number(nanoEur) < LEAST_SHOWN_NANO_EUR ? `< ${money(String(LEAST_SHOWN_NANO_EUR))}` : money(nanoEur);

const nameWorseOff = (isOfRun: boolean): string =>
  nameFigure(isOfRun ? 'membersWorseOffWithStores' : 'meteredWorseOff');

/** Of the whole community, by the saving that leads the page. */
function WorseOff({ isOfRun }: { isOfRun: boolean }) {
  const overview = useOverview({});
  const ending = useEnding();
  const community = overview.data;
  if (community === undefined) {
    // A light node never knows the other members.
    if (overview.error?.code === 'LIGHT_DISABLED') return null;
    return <UnknownFigure label={nameWorseOff(isOfRun)} requests={[overview]} />;
  }

  const run = isOfRun ? ending?.run?.saving : null;
  const members = (run ?? community.outcome).membersWorseOff;
  const lossNanoEur = run ? String(-BigInt(run.leastSavingNanoEur)) : community.largestLossNanoEur;
  if (members === null || lossNanoEur === null) return null;

  const label = nameWorseOff(isOfRun);
  const isListed = Boolean(ending?.run?.worseOff?.length);
  return (
    <Figure
      label={isListed ? <Link href={WORSE_OFF_HREF}>{label}</Link> : label}
      value={text.of(count(members), count(community.outcome.members))}
      hint={members === 0 ? text.worseOffHint : text.largestLoss(formatLoss(lossNanoEur))}
      bad={Number(lossNanoEur) >= HALF_CENT_NANO_EUR}
      {...(isListed && { href: WORSE_OFF_HREF })}
    />
  );
}

function Saving({ figure, nanoEur, hint }: { figure: FigureKey; nanoEur: string; hint: string }) {
  const isTinyLoss = nanoEur.startsWith('-') && -Number(nanoEur) < LEAST_SHOWN_NANO_EUR;
  return (
    <Figure
      label={nameFigure(figure)}
      value={isTinyLoss ? text.loss(formatLoss(nanoEur.slice(1))) : money(nanoEur)}
      hint={hint}
      bad={-Number(nanoEur) >= HALF_CENT_NANO_EUR}
    />
  );
}

function MeteredSaving({ outcome: { savingNanoEur, estimatedReadings } }: { outcome: SharingOutcome }) {
  if (savingNanoEur === null) {
    return <Figure label={nameFigure('meteredSavingNanoEur')} value="–" hint={text.unknown} />;
  }

  const hint = estimatedReadings > 0 ? `${text.meteredHint}; ${text.estimate}` : text.meteredHint;
  return <Saving figure="meteredSavingNanoEur" nanoEur={savingNanoEur} hint={hint} />;
}

const VIEWS = ['sources', 'homes'] as const;

/** The community's energy by source, or on request that inside its homes. A member has only the latter view. */
export function DayPanel(subject: Subject) {
  const overview = useDay(subject);
  const isCommunity = subject.member === undefined;
  const [view, setView] = useState<(typeof VIEWS)[number]>(isCommunity ? 'sources' : 'homes');
  const hasChoice =
    isCommunity && (view === 'homes' || overview.data?.day.some(({ loadWh }) => loadWh !== null));

  return (
    <Panel title={overview.data && isSeveralDays(overview.data.day) ? text.days : text.day} wide>
      {hasChoice && (
        <p className="views">
          {VIEWS.map((name) => (
            <button key={name} type="button" aria-pressed={name === view} onClick={() => setView(name)}>
              {text.views[name]}
            </button>
          ))}
        </p>
      )}
      <Await query={overview}>{({ day }) => <DayChart day={day} view={view} />}</Await>
    </Panel>
  );
}
