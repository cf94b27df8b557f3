/** A joining household's registration status, and the button to register. */
import { Await, Failure } from '../../app/parts.tsx';
import { TokenNote } from '../../app/token.tsx';
import { OnceButton } from '../../forms/controls.tsx';
import { FormResult } from '../../forms/result.tsx';
import { useSubmission } from '../../forms/submission.ts';
import { messages } from '../../messages.ts';
import { call } from '../../rpc/client.ts';
import { useRpc } from '../../rpc/queries.ts';

const text = messages.member;

export function Registration() {
  const status = useRpc('member_status', {});
  const submission = useSubmission(() => call('member_register', {}));
  const { attempt, isSending, submit } = submission;

  // The status takes over from the attempt, so a registration that has expired can be sent again.
  const isKnown = status.data !== undefined && status.data.status !== 'unknown';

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
          <FormResult of={submission} stage={isKnown && !isSending ? 'over' : 'open'}>
            <Failure failure={attempt?.failure ?? null} />
          </FormResult>
        </>
      )}
    </Await>
  );
}
