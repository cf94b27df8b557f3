/** Replays the chain's inputs under another policy, which can then be proposed. */

import { useState } from 'react';
import type { FigureKey } from '../../../../chain/accounting/figures.ts';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { Button } from '../../app/button.tsx';
import { formatFigure, nameFigure } from '../../app/figures.ts';
import { AccountLink, Await, Failure, Figure, Figures, Table } from '../../app/parts.tsx';
import { TokenNote } from '../../app/token.tsx';
import { count, money } from '../../format.ts';
import { OnceButton } from '../../forms/controls.tsx';
import { useSubmission } from '../../forms/submission.ts';
import { messages } from '../../messages.ts';
import { call } from '../../rpc/client.ts';
import { useEnding } from '../../rpc/ended.ts';
import { useRpc } from '../../rpc/queries.ts';
import { DecreeResult, useProposal } from './decree-result.tsx';

const text = messages.regulator;
const OBJECTIVES = [
  'none',
  'maximise-p2p',
  'maximise-renewables',
  'maximise-community-profit',
  'maximum-chaos',
] as const;

/** A day of quarter-hours. A node refuses to replay the whole of an old chain. */
const REPLAYED_STEPS = 96;

type Objective = (typeof OBJECTIVES)[number];
type Policy = Result<'regulator_getPolicy'>;
type Simulated = Result<'regulator_simulatePolicy'>;

async function replay(objective: Objective): Promise<Simulated> {
  const { step, ended } = await call('chain_getInfo', {});
  const steps = { fromStep: Math.max(0, step - REPLAYED_STEPS), ...(ended?.run && { toStep: step }) };
  return call('regulator_simulatePolicy', { change: { objective }, ...steps });
}

/** While the chain has no objective, the regulator's node may follow one of its own. */
const nameObjective = (objective: Objective, { nodePolicy }: Policy): string =>
  text.objectives[objective === 'none' ? (nodePolicy ?? objective) : objective];

function ObjectiveChoice(given: { policy: Policy; value: Objective; onChange: (next: Objective) => void }) {
  const { policy, value, onChange } = given;
  return (
    <label>
      {text.replayedObjective}
      <select value={value} onChange={(event) => onChange(event.target.value as Objective)}>
        {OBJECTIVES.map((name) => (
          <option key={name} value={name}>
            {nameObjective(name, policy)}
          </option>
        ))}
      </select>
    </label>
  );
}

export function PolicyLab() {
  const policy = useRpc('regulator_getPolicy', {});
  return <Await query={policy}>{(data) => <Lab policy={data} />}</Await>;
}

function Lab({ policy }: { policy: Policy }) {
  const [chosen, setChosen] = useState<Objective>();
  const replaying = useSubmission(replay);
  const signing = useProposal('wattmesh-objective');
  const hasEnded = useEnding() !== undefined;

  const objective = chosen ?? 'none';
  const name = nameObjective(objective, policy);
  const replayed = replaying.attempt?.terms === objective ? replaying.attempt : undefined;
  const isUnchanged = objective === (policy.pending.at(-1)?.policy ?? policy).objective;
  // Only a policy that was replayed can be signed.
  const canSign = replayed?.answer !== undefined && !isUnchanged && !signing.isSpent;
  // After a reload, a remark on the default would seem to be about the signed change.
  const hasRemarks = chosen !== undefined || signing.attempt === null;

  const choose = (next: Objective) => {
    setChosen(next);
    signing.release();
  };
  const startReplay = () => {
    replaying.release();
    replaying.submit(objective);
  };
  const sign = () =>
    signing.submit({ action: { kind: 'policy', change: { objective } }, name: text.names.policy(name) });

  return (
    <>
      <p className="quiet">{text.simulateHint}</p>
      <div className="form below">
        <ObjectiveChoice policy={policy} value={objective} onChange={choose} />
        <Button
          className="primary"
          isAvailable={!replaying.isSending}
          aria-busy={replaying.isSending}
          onClick={startReplay}
        >
          {replaying.isSending ? text.replaying : text.simulateNow}
        </Button>
        {!hasEnded && (
          <>
            <OnceButton isAvailable={canSign} aria-busy={signing.isSending} onClick={sign}>
              {text.propose}
            </OnceButton>
            <DecreeResult of={signing} />
            <p className="quiet">
              {hasRemarks && isUnchanged && !signing.isSpent && text.unchanged(name)}{' '}
              {hasRemarks && objective === 'none' && policy.nodePolicy && text.nodePolicyStays}{' '}
              {policy.hasPolicyFile && text.policyFileRules}
            </p>
            <TokenNote />
          </>
        )}
      </div>
      <Failure failure={replayed?.failure ?? null} />
      {replayed?.answer && <Difference found={replayed.answer} name={name} />}
    </>
  );
}

/** A replay knows only the chain, so its savings are against the metered flows, unlike a run's. */
function nameReplayed(key: FigureKey): string {
  return /saving|WorseOff/i.test(key) ? text.asMetered(nameFigure(key)) : nameFigure(key);
}

function Difference({ found, name }: { found: Simulated; name: string }) {
  const { fundNanoEur, bonusesNanoEur, penaltiesNanoEur, kpis, members } = found;
  const then = (given: { actual: string; simulated: string }) =>
    `${money(given.actual)} → ${money(given.simulated)}`;
  return (
    <>
      <h3>{text.replayOf(name)}</h3>
      {found.policy.simulated.objective !== found.policy.actual.objective && (
        <p className="notice">{text.leftOut}</p>
      )}
      <Figures source={found.asOf}>
        <Figure
          label={text.replayed}
          value={count(found.settledSteps)}
          hint={text.exact(found.exact)}
          bad={!found.exact}
        />
        <Figure label={text.fund} value={then(fundNanoEur)} />
        <Figure label={text.bonusesPaid} value={then(bonusesNanoEur)} />
        <Figure label={text.penaltiesPaid} value={then(penaltiesNanoEur)} />
      </Figures>
      <Table
        caption={text.kpis}
        rows={kpis}
        keyOf={({ key }) => key}
        columns={[
          { title: text.kpi, cell: ({ key }) => nameReplayed(key as FigureKey) },
          {
            title: text.actual,
            numeric: true,
            cell: ({ key, actual }) => formatFigure(key as FigureKey, actual),
          },
          {
            title: text.simulated,
            numeric: true,
            cell: ({ key, simulated }) => formatFigure(key as FigureKey, simulated),
          },
        ]}
      />
      <h3>{text.costs}</h3>
      <p className="quiet">{text.costsHint}</p>
      <Table
        caption={text.costs}
        rows={members}
        keyOf={({ member }) => member}
        columns={[
          { title: messages.market.member, cell: ({ member }) => <AccountLink account={member} /> },
          { title: text.actual, unit: '€', value: ({ actual }) => actual.billNanoEur },
          { title: text.simulated, unit: '€', value: ({ simulated }) => simulated.billNanoEur },
          { title: text.change, unit: '€', value: ({ changeNanoEur }) => changeNanoEur },
        ]}
      />
    </>
  );
}
