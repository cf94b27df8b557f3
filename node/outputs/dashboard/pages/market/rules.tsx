/** What every clearing rule would make of a step's order book. */
import { useState } from 'react';
import { Await, Table } from '../../app/parts.tsx';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';

const text = messages.market;

export function RulesPanel({ step }: { step: number }) {
  const [isOpen, setIsOpen] = useState(false);
  const isGrowing = useRpc('market_getStep', { step }).data?.cleared === false;

  return (
    <details className="panel wide folded" onToggle={(event) => setIsOpen(event.currentTarget.open)}>
      <summary>{text.rules}</summary>
      <Rules step={step} fresh={isOpen && isGrowing ? 'block' : 'step'} />
    </details>
  );
}

function Rules({ step, fresh }: { step: number; fresh: 'block' | 'step' }) {
  const rules = useRpc('market_compareRules', { step }, { fresh });
  return (
    <Await query={rules}>
      {(data) => (
        <>
          <p className="quiet">{text.rulesHint}</p>
          <Table
            caption={text.rules}
            rows={data.rules}
            keyOf={({ rule }) => rule}
            columns={[
              {
                title: text.rule,
                cell: ({ rule, inForce }) =>
                  inForce ? <strong>{`${rule} (${text.inForce})`}</strong> : rule,
              },
              { title: text.traded, unit: 'kWh', value: ({ tradedWh }) => tradedWh },
              { title: text.meanPrice, unit: 'ct/kWh', value: (row) => row.meanPriceMicroEurPerKwh },
              { title: text.surplus, unit: '€', value: (row) => row.surplusNanoEur },
              { title: text.buyersGain, unit: '€', value: (row) => row.buyersGainNanoEur },
              { title: text.sellersGain, unit: '€', value: (row) => row.sellersGainNanoEur },
              { title: text.toFund, unit: '€', value: (row) => row.fundNanoEur },
            ]}
          />
        </>
      )}
    </Await>
  );
}
