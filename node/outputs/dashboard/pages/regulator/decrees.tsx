/** Admission, suspension, lifting and expulsion; each is signed by the regulator's node and recorded on chain. */

import { useState } from 'react';
import type { ParamsInput } from '../../../../daemon/rpc/schema/methods.ts';
import { MemberChoice } from '../../app/member-choice.tsx';
import { Await, Table } from '../../app/parts.tsx';
import { TokenNote } from '../../app/token.tsx';
import { count, power, shortHash } from '../../format.ts';
import { messages } from '../../messages.ts';
import { call, type RpcFailure } from '../../rpc/client.ts';
import { useMembers } from '../../rpc/members.ts';
import { refresh, useRpc } from '../../rpc/queries.ts';

const text = messages.regulator;

type Action = ParamsInput<'regulator_propose'>['action'];

export function Decrees() {
  const registrations = useRpc('regulator_listRegistrations', {});
  const [said, setSaid] = useState<{ good: boolean; words: string } | null>(null);
  const propose = async (action: Action) => {
    try {
      const decree = await call('regulator_propose', { action });
      setSaid({ good: true, words: text.proposed(decree.status, count(decree.fromStep ?? decree.step)) });
      refresh('all');
    } catch (error) {
      const { message, remedy } = error as RpcFailure;
      setSaid({ good: false, words: `${message} ${remedy}` });
    }
  };
  return (
    <>
      <p className="quiet">{text.actsHint}</p>
      <div className="form">
        <TokenNote />
      </div>
      <h3>{text.registrations}</h3>
      <Await query={registrations}>
        {({ items }) => (
          <Table
            caption={text.registrations}
            rows={items}
            keyOf={({ id }) => id}
            empty={text.noRegistrations}
            columns={[
              { title: messages.ledger.id, cell: ({ id }) => <code title={id}>{shortHash(id)}</code> },
              {
                title: messages.map.neighbourhood,
                numeric: true,
                cell: ({ neighbourhood }) => count(neighbourhood),
              },
              { title: messages.map.pv, numeric: true, cell: ({ pvWp }) => power(pvWp) },
              { title: messages.map.battery, unit: 'kWh', value: ({ batteryWh }) => batteryWh },
              {
                title: text.act,
                cell: ({ id }) => (
                  <button type="button" onClick={() => void propose({ kind: 'admit', registration: id })}>
                    {text.admit}
                  </button>
                ),
              },
            ]}
          />
        )}
      </Await>
      <h3>{text.sanction}</h3>
      <Sanction onPropose={(action) => void propose(action)} />
      {said !== null && (
        <p role={said.good ? 'status' : 'alert'} className={said.good ? 'notice good' : 'notice bad'}>
          {said.words}
        </p>
      )}
    </>
  );
}

function Sanction({ onPropose }: { onPropose: (action: Action) => void }) {
  const policy = useRpc('regulator_getPolicy', {});
  const members = useMembers();
  const [member, setMember] = useState('');
  const [evidence, setEvidence] = useState('');
  const [steps, setSteps] = useState(1);
  const chosen = member === '' ? (members.data?.[0]?.id ?? '') : member;
  const untilStep = (policy.data?.nextStep ?? 0) + steps;
  return (
    <div className="form">
      <MemberChoice label={messages.market.member} value={chosen} onChange={setMember} />
      <label>
        {text.evidence}
        <input
          value={evidence}
          placeholder={text.evidenceHint}
          onChange={(event) => setEvidence(event.target.value)}
          spellCheck={false}
        />
      </label>
      <label>
        {text.forSteps}
        <input
          type="number"
          min={1}
          max={96}
          value={steps}
          onChange={(event) => setSteps(Number(event.target.value))}
        />
      </label>
      <button
        type="button"
        onClick={() => onPropose({ kind: 'suspend', member: chosen, untilStep, evidence })}
      >
        {text.suspend}
      </button>
      <button type="button" onClick={() => onPropose({ kind: 'lift', member: chosen })}>
        {text.lift}
      </button>
      <button type="button" onClick={() => onPropose({ kind: 'expel', member: chosen, evidence })}>
        {text.expel}
      </button>
    </div>
  );
}
