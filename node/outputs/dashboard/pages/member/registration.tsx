/** A joining household's registration status, and the button to register. */
import { Await, Failure } from '../../app/parts.tsx';
import { TokenNote } from '../../app/token.tsx';
import { OnceButton } from '../../forms/controls.tsx';
import { useSubmission } from '../../forms/submission.ts';
import { messages } from '../../messages.ts';
import { call } from '../../rpc/client.ts';
import { useRpc } from '../../rpc/queries.ts';

const text = messages.member;

export function Registration() {
  const status = useRpc('member_status', {});
  const { attempt, isSending, submit, release } = useSubmission(() => call('member_register', {}));

  // A registration that has expired can be sent again.
  const isKnown = status.data !== undefined && status.data.status !== 'unknown';
  if (isKnown && attempt?.answer !== undefined && !attempt.isReleased) release();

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
              <OnceButton className="primary" aria-busy={isSending} onClick={() => submit(null)}>
                {text.registerNow}
              </OnceButton>
            </div>
          )}
          {!isKnown && <Failure failure={attempt?.failure ?? null} />}
        </>
      )}
    </Await>
  );
}
