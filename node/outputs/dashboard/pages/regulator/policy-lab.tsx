/** Replays the chain's inputs under another policy, which can then be proposed. */

import { useState } from 'react';
import { findFigure } from '../../../../chain/accounting/figures.ts';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { Button } from '../../app/button.tsx';
import { AccountLink, Failure, Figure, Figures, Table } from '../../app/parts.tsx';
import { TokenNote } from '../../app/token.tsx';
import { count, inWords, money } from '../../format.ts';
import { messages } from '../../messages.ts';
import { call, type RpcFailure } from '../../rpc/client.ts';
import { useEnding } from '../../rpc/ended.ts';
import { refresh } from '../../rpc/queries.ts';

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
type Simulated = Result<'regulator_simulatePolicy'>;

async function replay(objective: Objective): Promise<Simulated> {
  const { step, ended } = await call('chain_getInfo', {});
  const steps = { fromStep: Math.max(0, step - REPLAYED_STEPS), ...(ended?.run && { toStep: step }) };
  return call('regulator_simulatePolicy', { change: { objective }, ...steps });
}

function ObjectiveChoice({ value, onChange }: { value: Objective; onChange: (next: Objective) => void }) {
  return (
    <label>
      {text.replayedObjective}
      <select value={value} onChange={(event) => onChange(event.target.value as Objective)}>
        {OBJECTIVES.map((name) => (
          <option key={name} value={name}>
            {text.objectives[name]}
          </option>
        ))}
      </select>
    </label>
  );
}

export function PolicyLab() {
  const [objective, setObjective] = useState<Objective>('none');
  const [state, setState] = useState<{ busy: boolean; found: Simulated | null; failure: RpcFailure | null }>({
    busy: false,
    found: null,
    failure: null,
  });
  const hasEnded = useEnding() !== undefined;
  const [proposed, setProposed] = useState<string | null>(null);
  const simulate = async () => {
    setState({ busy: true, found: null, failure: null });
    setProposed(null);
    try {
      setState({ busy: false, found: await replay(objective), failure: null });
    } catch (error) {
      setState({ busy: false, found: null, failure: error as RpcFailure });
    }
  };
  const propose = async () => {
    try {
      const decree = await call('regulator_propose', { action: { kind: 'policy', change: { objective } } });
      setProposed(text.proposed(decree.status, count(decree.fromStep ?? decree.step)));
      refresh('all');
    } catch (error) {
      setState({ ...state, failure: error as RpcFailure });
    }
  };
  return (
    <>
      <p className="quiet">{text.simulateHint}</p>
      <div className="form">
        <ObjectiveChoice
          value={objective}
          onChange={(next) => {
            setObjective(next);
            // Only a policy that was simulated can be signed.
            setState({ busy: false, found: null, failure: null });
          }}
        />
        <Button
          className="primary"
          isAvailable={!state.busy}
          aria-busy={state.busy}
          onClick={() => void simulate()}
        >
          {state.busy ? text.replaying : text.simulateNow}
        </Button>
        {!hasEnded && (
          <>
            <TokenNote />
            <Button isAvailable={state.found !== null} onClick={() => void propose()}>
              {text.propose}
            </Button>
          </>
        )}
      </div>
      {proposed !== null && (
        <p role="status" className="notice good">
          {proposed}
        </p>
      )}
      <Failure failure={state.failure} />
      {state.found !== null && <Difference found={state.found} />}
    </>
  );
}

function Difference({ found }: { found: Simulated }) {
  const { fundNanoEur, bonusesNanoEur, penaltiesNanoEur, kpis, members } = found;
  const then = (given: { actual: string; simulated: string }) =>
    `${money(given.actual)} → ${money(given.simulated)}`;
  return (
    <>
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
          { title: text.kpi, cell: ({ key }) => findFigure(key)?.name ?? inWords(key) },
          { title: text.unit, cell: ({ unit }) => unit },
          { title: text.actual, numeric: true, cell: ({ actual }) => actual ?? '–' },
          { title: text.simulated, numeric: true, cell: ({ simulated }) => simulated ?? '–' },
        ]}
      />
      <h3>{text.bills}</h3>
      <Table
        caption={text.bills}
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
