/** The current policy, the fund, counters, sanctions, the regulator's decrees and policy simulation. */

import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { formatFigure, nameFigure } from '../../app/figures.ts';
import { AccountLink, Await, Figure, Figures, Panel, Table } from '../../app/parts.tsx';
import { RangeHeading, useRange } from '../../app/range.tsx';
import { UnknownFigure } from '../../app/unknown.tsx';
import { ledgerHref, POLICY_HREF } from '../../app/urls.ts';
import { count, factor, money, price, share } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useEnding } from '../../rpc/ended.ts';
import { useMembers } from '../../rpc/members.ts';
import { useRpc } from '../../rpc/queries.ts';
import { AuditLog } from './audit-log.tsx';
import { Decrees } from './decrees.tsx';
import { AnnouncedIncentives, SettledIncentives } from './incentives.tsx';
import { PolicyLab } from './policy-lab.tsx';

const text = messages.regulator;

export default function RegulatorPage() {
  const range = useRange();
  const hasEnded = useEnding() !== undefined;

  return (
    <>
      <RangeHeading title={text.title} />
      <Policy />
      <div className="grid">
        <Panel title={text.settledIncentives} wide>
          {range && <SettledIncentives range={range} />}
        </Panel>
        {!hasEnded && (
          <Panel title={text.incentives} wide>
            <AnnouncedIncentives />
          </Panel>
        )}
        <Panel title={text.rules} wide>
          <Rules />
        </Panel>
        <Panel title={text.simulate} wide>
          <PolicyLab />
        </Panel>
        <Panel title={text.members} wide>
          <Members />
        </Panel>
        {!hasEnded && (
          <Panel title={text.acts} wide>
            <Decrees />
          </Panel>
        )}
        <Panel title={text.log} wide>
          <AuditLog />
        </Panel>
      </div>
    </>
  );
}

const FUND_PAYMENTS = [
  'leviesNanoEur',
  'penaltiesNanoEur',
  'rewardsNanoEur',
  'bonusesNanoEur',
  'refundsNanoEur',
] as const;

/** What the fund took and paid, under the schemes that were used. */
function FundPayments() {
  const kpis = useRpc('community_getKpis', {}, { fresh: 'step' });
  if (kpis.data === undefined) return <UnknownFigure label={text.fundPayments} requests={[kpis]} />;

  const { figures, asOf } = kpis.data;
  if (!figures) return null;

  return FUND_PAYMENTS.filter((key) => figures[key] !== '0').map((key) => (
    <Figure
      key={key}
      label={nameFigure(key)}
      value={formatFigure(key, figures[key])}
      hint={text.inAllSteps}
      href={ledgerHref('block', asOf.hash)}
    />
  ));
}

type PolicyState = Result<'regulator_getPolicy'>;

const namePolicy = ({ objective, nodePolicy }: Pick<PolicyState, 'objective' | 'nodePolicy'>) =>
  objective === 'none' ? (nodePolicy ?? objective) : objective;

function Policy() {
  const policy = useRpc('regulator_getPolicy', {});
  return (
    <Await query={policy}>
      {(data) => (
        <>
          <Figures source={POLICY_HREF}>
            <Figure
              label={text.objective}
              value={text.objectives[namePolicy(data)]}
              hint={namePolicy(data)}
            />
            <Figure label={text.fund} value={money(data.fundNanoEur)} href={ledgerHref('account', 'fund')} />
            <FundPayments />
            {data.tariff.bands.length === 0 && (
              <Figure label={text.aggregatorFee} value={share(data.aggregatorFeeBps)} hint={text.feesHint} />
            )}
            {data.networkFeeBps > 0 && (
              <Figure label={text.networkFee} value={share(data.networkFeeBps)} hint={text.networkFeeHint} />
            )}
            {data.tariff.sharedMicroEurPerKwh > 0 && (
              <Figure
                label={text.shared}
                value={price(data.tariff.sharedMicroEurPerKwh)}
                hint={text.sharedHint}
              />
            )}
          </Figures>
          {data.pending.map(({ fromStep, policy: next }) => (
            <p key={fromStep} className="notice">
              {text.pending(count(fromStep), text.objectives[namePolicy({ ...data, ...next })])}
            </p>
          ))}
        </>
      )}
    </Await>
  );
}

function Rules() {
  const policy = useRpc('regulator_getPolicy', {});
  const isRunning = useEnding() === undefined;
  const lastOpenStep = useRpc('market_listOpenSteps', {}, { enabled: isRunning }).data?.items.at(-1)?.step;

  return (
    <Await query={policy}>
      {(data) => (
        <>
          {data.objective === 'none' ? (
            <p>
              {data.nodePolicy && text.announcedOnly(text.objectives[data.nodePolicy])} {text.tiersUnused}
            </p>
          ) : (
            <>
              <p>
                {text.bonuses}: {tiersText(data.bonusTiers)}. {data.bonusTiers.length > 0 && text.fundLimit}
              </p>
              <p>
                {text.penalties}: {tiersText(data.penaltyTiers)}.
              </p>
            </>
          )}
          <p>
            {text.keys(
              count(data.regulatorThreshold),
              count(data.regulators.length),
              count(data.timeLockSteps),
            )}{' '}
            {isRunning &&
              lastOpenStep !== undefined &&
              text.proposedNow(count(lastOpenStep + data.timeLockSteps))}
          </p>
          {data.tariff.sharing && (
            <p>
              {text.sharing(
                data.tariff.sharing.key,
                price(data.tariff.sharing.networkMicroEurPerKwh + data.tariff.sharing.leviesMicroEurPerKwh),
                share(data.tariff.sharing.vatBps),
                data.tariff.sharing.lossProtection,
                money(data.tariff.sharing.fundReserveNanoEur),
              )}
            </p>
          )}
        </>
      )}
    </Await>
  );
}

function tiersText(tiers: readonly { threshold: number; factorBps: number }[]): string {
  return tiers.length === 0
    ? text.noTiers
    : tiers.map(({ threshold, factorBps }) => text.tier(factor(factorBps), count(threshold))).join(', ');
}

function Members() {
  const members = useMembers();
  return (
    <Await query={members}>
      {(items) => (
        <Table
          caption={text.members}
          rows={items}
          keyOf={({ id }) => id}
          columns={[
            { title: messages.market.member, cell: ({ id }) => <AccountLink account={id} /> },
            { title: text.rewardCount, numeric: true, cell: ({ p2pSteps }) => count(p2pSteps) },
            { title: text.penaltyCount, numeric: true, cell: ({ gridSteps }) => count(gridSteps) },
            { title: text.bonus, numeric: true, cell: ({ bonusBps }) => factor(bonusBps) },
            { title: text.penalty, numeric: true, cell: ({ penaltyBps }) => factor(penaltyBps) },
            { title: messages.member.balance, unit: '€', value: ({ balanceNanoEur }) => balanceNanoEur },
            { title: messages.map.status, cell: ({ status }) => messages.map.statuses[status] },
          ]}
        />
      )}
    </Await>
  );
}
