/** The on-chain predictions, and a button that recomputes them from their inputs. */

import { useState } from 'react';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { Await, Failure, HashLink, Table } from '../../app/parts.tsx';
import { useRange } from '../../app/range.tsx';
import { calendar, count, duration, shortHash } from '../../format.ts';
import { messages } from '../../messages.ts';
import { call, type RpcFailure } from '../../rpc/client.ts';
import { useRpc } from '../../rpc/queries.ts';

const text = messages.prices;
const ROWS = 48;

export function Audit() {
  const list = useRpc('audit_list', { limit: ROWS }, { fresh: 'step' });
  const range = useRange();
  const [verdict, setVerdict] = useState<Result<'audit_verify'> | null>(null);
  const [failure, setFailure] = useState<RpcFailure | null>(null);
  const verify = async () => {
    try {
      setVerdict(await call('audit_verify', {}));
      setFailure(null);
    } catch (error) {
      setFailure(error as RpcFailure);
    }
  };
  return (
    <>
      <p className="steps">
        <button type="button" className="primary" onClick={() => void verify()}>
          {text.verify}
        </button>
      </p>
      <Failure failure={failure} />
      {verdict !== null && (
        <div role="status" className={verdict.ok ? 'notice good' : 'notice bad'}>
          <p>
            {text.verified(count(verdict.predictions), count(verdict.steps), duration(verdict.durationMs))}
          </p>
          {verdict.failures.map(({ blockHeight, receipt, field, message }) => (
            <p key={`${blockHeight}/${receipt}/${field}`}>{message}</p>
          ))}
        </div>
      )}
      <Await query={list}>
        {({ items }) => (
          <Table
            caption={text.audit}
            rows={items}
            empty={messages.notYet.PREDICTION_NOT_FOUND}
            keyOf={({ issuedStep }) => issuedStep}
            columns={[
              { title: text.issuedStep, numeric: true, cell: ({ issuedStep }) => count(issuedStep) },
              {
                title: text.firstTarget,
                numeric: true,
                cell: ({ firstTargetStep }) => count(firstTargetStep),
              },
              {
                title: text.targetStart,
                cell: ({ firstTargetStep }) => range && calendar(range.startOf(firstTargetStep)),
              },
              { title: text.predicted, unit: 'ct/kWh', value: (row) => row.priceMicroEurPerKwh },
              { title: text.predictions, numeric: true, cell: ({ predictions }) => count(predictions) },
              {
                title: text.inputs,
                cell: ({ inputsRoot }) => <code title={inputsRoot}>{shortHash(inputsRoot)}</code>,
              },
              {
                title: messages.app.block,
                cell: ({ blockHash }) => <HashLink what="block" hash={blockHash} />,
              },
            ]}
          />
        )}
      </Await>
    </>
  );
}
