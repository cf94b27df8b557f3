/** One member: equipment, counters, the agent's planned load, PV and battery with reasons, and the statement. */

import { useEffect, useEffectEvent } from 'react';
import { Link } from 'wouter';
import { findHome } from '../../../../chain/protocol/home-names.ts';
import { MemberChoice } from '../../app/member-choice.tsx';
import { useDisplayName, useHomes } from '../../app/names.ts';
import { Await, Figure, Figures, Panel } from '../../app/parts.tsx';
import { RangeHeading, showStep, useRange } from '../../app/range.tsx';
import { TokenNote, useHasToken } from '../../app/token.tsx';
import { ledgerHref, setQuery, stepOf, transactionsHref, usePageQuery } from '../../app/urls.ts';
import { count, energy, money, power } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useEnding } from '../../rpc/ended.ts';
import { useMembers } from '../../rpc/members.ts';
import { useRpc } from '../../rpc/queries.ts';
import { OwnSaving } from '../home-savings.tsx';
import { Fields } from '../ledger/fields.tsx';
import { DayPanel, OutcomeFigures, OutcomeNotes } from '../outcome.tsx';
import { Decisions } from './decisions.tsx';
import { LiveMeter } from './live-meter.tsx';
import { Registration } from './registration.tsx';
import { Settled } from './settled.tsx';
import { BonusNote, Standing } from './standing.tsx';
import { Statement } from './statement.tsx';
import { LateReadings, Status } from './status.tsx';

const text = messages.member;

/** A link with `step` moves the range to that step, once. */
function useLinkedStep(): void {
  const range = useRange();
  const query = usePageQuery();
  const step = range ? stepOf(query, range.latest) : null;
  const show = useEffectEvent((linked: number) => showStep(range!, linked));

  useEffect(() => {
    if (step !== null) show(step);
  }, [step]);
}

export default function MemberPage() {
  useLinkedStep();
  const query = usePageQuery();
  const node = useRpc('node_info', {}, { fresh: 'block' });
  const members = useMembers();
  const hasEnded = useEnding() !== undefined;
  const own = node.data?.member ?? null;
  const asked = query.get('id');
  const named = findHome(useHomes(), asked ?? '')?.member;
  const id = named ?? asked ?? own ?? members.data?.[0]?.id ?? null;
  return (
    <>
      <RangeHeading title={text.title} clears="step" />
      <p className="steps">
        <MemberChoice
          label={messages.market.member}
          value={id ?? ''}
          {...(own === null ? {} : { own: { id: own, words: messages.network.thisNode } })}
          onChange={(next) => setQuery({ id: next })}
        />
        {id !== null && <Link href={transactionsHref(id)}>{messages.ledger.transactions}</Link>}
      </p>
      <Await query={node}>
        {() =>
          id === null ? <Await query={members}>{() => null}</Await> : <OneMember id={id} isOwn={id === own} />
        }
      </Await>
      {node.data !== undefined && own === null && !hasEnded && (
        <Panel title={text.register} wide>
          <Registration />
        </Panel>
      )}
    </>
  );
}

function OneMember({ id, isOwn }: { id: string; isOwn: boolean }) {
  const member = useRpc('prosumer_get', { id });
  const displayName = useDisplayName();
  const hasEnded = useEnding() !== undefined;
  return (
    <Await query={member}>
      {(data) => (
        <>
          {data.expulsionStep !== undefined && (
            <p className="notice bad">{text.expulsion(displayName(data.id), data.expulsionStep)}</p>
          )}
          <OutcomeFigures member={id} />
          <Figures source={ledgerHref('account', id)}>
            <Figure
              label={text.balance}
              value={money(data.balanceNanoEur)}
              hint={text.reserved(money(data.reservedNanoEur))}
            />
            <Figure
              label={text.meter}
              value={
                data.lastReadingMs === null ? '–' : `${energy(data.importWh)} / ${energy(data.exportWh)}`
              }
              hint={data.lastReadingMs === null ? text.meterUnread : text.meterHint}
            />
            <Standing member={data} />
          </Figures>
          <LateReadings id={id} />
          <OutcomeNotes member={id}>
            <BonusNote member={data} />
          </OutcomeNotes>
          <div className="grid">
            <OwnSaving member={data.id} />
            <DayPanel member={id} />
            <Panel title={text.household} wide>
              <Status member={data} />
              <h3>{text.registered}</h3>
              <p className="quiet">{text.registeredHint}</p>
              <Fields
                fields={[
                  [messages.map.pv, power(data.pvWp)],
                  [messages.map.battery, energy(data.batteryWh)],
                  [text.connection, power(data.connectionW)],
                  [text.home, text.homeOf(count(data.residents), count(data.areaM2), String(data.yearBuilt))],
                  [text.heating, text.heatings[data.heating] ?? text.heatings.at(-1)!],
                ]}
              />
            </Panel>
            {isOwn && !hasEnded && (
              <Panel title={text.meterLive} wide>
                <LiveMeter />
              </Panel>
            )}
            <Panel title={text.settled} wide>
              <Settled id={id} />
            </Panel>
            <Panel title={text.statement} wide>
              <Statement id={id} />
            </Panel>
            {!hasEnded && (
              <Panel title={text.decisions} wide>
                {isOwn ? <Private /> : <p className="quiet">{text.decisionsElsewhere(displayName(id))}</p>}
              </Panel>
            )}
          </div>
        </>
      )}
    </Await>
  );
}

/** The agent's forecasts and decisions are private to the household, so they require the node's token. */
function Private() {
  const given = useHasToken();
  return (
    <>
      <p className="quiet">{text.decisionsPrivate}</p>
      <TokenNote />
      {given && <Decisions />}
    </>
  );
}
