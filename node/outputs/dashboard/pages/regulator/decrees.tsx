/** Admission, suspension, lifting and expulsion; each is signed by the regulator's node and recorded on chain. */

import { useState } from 'react';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { Await, Table } from '../../app/parts.tsx';
import { TokenNote } from '../../app/token.tsx';
import { count, money, power, shortHash } from '../../format.ts';
import { Confirm, OnceButton } from '../../forms/controls.tsx';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import { DecreeResult, useProposal } from './decree-result.tsx';
import { SanctionForm } from './sanction-form.tsx';

const text = messages.regulator;

type Registration = Result<'regulator_listRegistrations'>['items'][number];

export function Decrees() {
  const policy = useRpc('regulator_getPolicy', {});
  return (
    <>
      <p className="quiet">{text.actsHint}</p>
      <div className="form">
        <TokenNote />
      </div>
      <h3>{text.registrations}</h3>
      <Admissions />
      <h3>{text.sanction}</h3>
      <Await query={policy}>{(data) => <SanctionForm policy={data} />}</Await>
    </>
  );
}

function Admissions() {
  const registrations = useRpc('regulator_listRegistrations', {});
  const submission = useProposal('wattmesh-admission');
  const { attempt, isSending, isSpent, submit, release } = submission;
  const [asked, setAsked] = useState<Registration | null>(null);

  const name = ({ id }: Registration) => text.names.admit(shortHash(id));
  const isSigned = (row: Registration) => isSpent && attempt?.terms.name === name(row);
  const admit = (row: Registration) => {
    release();
    submit({ action: { kind: 'admit', registration: row.id }, name: name(row) });
  };

  return (
    <>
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
                cell: (row) => (
                  <OnceButton isAvailable={!isSending && !isSigned(row)} onClick={() => setAsked(row)}>
                    {text.admit}
                  </OnceButton>
                ),
              },
            ]}
          />
        )}
      </Await>
      <DecreeResult of={submission} />
      {asked && (
        <Confirm
          title={`${name(asked)}?`}
          action={text.admitNow}
          onClose={(isConfirmed) => {
            setAsked(null);
            if (isConfirmed) admit(asked);
          }}
        >
          <p>
            {text.preview.admit(
              asked.neighbourhood,
              power(asked.connectionW),
              money(asked.creditLimitNanoEur),
            )}
          </p>
          <p>
            {text.householdKey} <code>{asked.key}</code>
          </p>
        </Confirm>
      )}
    </>
  );
}
