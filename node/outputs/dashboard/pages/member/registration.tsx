/** A joining household's registration status, and the button to register. */
import { useState } from 'react';
import { Await, Failure } from '../../app/parts.tsx';
import { TokenNote } from '../../app/token.tsx';
import { messages } from '../../messages.ts';
import { call, type RpcFailure } from '../../rpc/client.ts';
import { refresh, useRpc } from '../../rpc/queries.ts';

const text = messages.member;

export function Registration() {
  const status = useRpc('member_status', {});
  const [failure, setFailure] = useState<RpcFailure | null>(null);
  const register = async () => {
    setFailure(null);
    try {
      await call('member_register', {});
      refresh('block');
    } catch (error) {
      setFailure(error as RpcFailure);
    }
  };
  return (
    <Await query={status}>
      {(data) => (
        <>
          <p>{data.keyWarning === undefined ? text.joining[data.status] : text.keyReplaced}</p>
          {data.registration !== null && (
            <p>
              <code>{data.registration}</code>
            </p>
          )}
          {data.status === 'unknown' && data.keyWarning === undefined && (
            <div className="form">
              <TokenNote />
              <button type="button" className="primary" onClick={() => void register()}>
                {text.registerNow}
              </button>
            </div>
          )}
          <Failure failure={failure} />
        </>
      )}
    </Await>
  );
}
