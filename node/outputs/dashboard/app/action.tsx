/** The button that begins an action on a testnet, and the line at the window's foot that shows its outcome. */
import { duration, toSentence } from '../format.ts';
import { messages } from '../messages.ts';
import { type Action, dismissAction, type Stop, useAction } from '../rpc/actions.ts';
import { useTestnet } from '../rpc/testnet.ts';
import { Button, type ButtonProps } from './button.tsx';
import { describeFailure } from './parts.tsx';
import { TokenNote } from './token.tsx';

const text = messages.app.action;

interface ActionButtonProps extends ButtonProps {
  /** The id that `onClick` gives to `runAction`. */
  actionId: string;
}

/** The button that began the last action. */
let opener: HTMLElement | undefined;

/** Closes the line, whose button has the focus, and returns that to where the action began. */
function closeLine(): void {
  (opener?.isConnected ? opener : document.querySelector('main'))?.focus({ preventScroll: true });
  dismissAction();
}

/** It is unavailable while any action runs. */
export function ActionButton({ actionId, isAvailable = true, onClick, ...rest }: ActionButtonProps) {
  const action = useAction();
  const runningId = action?.state === 'running' ? action.id : null;

  return (
    <Button
      {...rest}
      isAvailable={isAvailable && runningId === null}
      aria-busy={runningId === actionId}
      onClick={(event) => {
        opener = event.currentTarget;
        onClick?.(event);
      }}
    />
  );
}

function Undo({ stop }: { stop: Stop }) {
  return (
    <>
      {text.stopsUntil(stop.nodes)} <code>{stop.undo}</code>
    </>
  );
}

function Outcome({ action }: { action: Action }) {
  // A paused node gives no answer, so this is all that its page shows until it resumes.
  if (action.state === 'running')
    return (
      <p>
        {text.working(action.label)} {action.stop && <Undo stop={action.stop} />}
      </p>
    );

  if (action.state === 'failed') {
    const { failure, label, stop } = action;
    if (failure.code === 'RPC_UNAUTHORISED') return <TokenNote />;

    const isUnanswered = failure.code === 'NODE_UNREACHABLE';
    return (
      <p>
        <strong>{label}:</strong> {isUnanswered ? toSentence(text.unanswered) : describeFailure(failure)}{' '}
        {isUnanswered && stop && <Undo stop={stop} />}
      </p>
    );
  }

  const { ok, command, output, durationMs } = action.answer;
  return (
    <details open={!ok}>
      <summary>
        <code>{command}</code> {ok ? text.took(duration(durationMs)) : text.failed}
      </summary>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls must be reachable by keyboard */}
      <pre tabIndex={0}>{output.trim()}</pre>
    </details>
  );
}

/** It lies over the page, so that its arrival moves nothing. */
export function ActionLine() {
  const action = useAction();
  // An action that began before a reload, or in another tab.
  const foreign = useTestnet().data?.runningCommand;
  const isBad = action?.state === 'failed' || (action?.state === 'answered' && !action.answer.ok);

  return (
    <div role="status" className="action-line">
      {action === null && foreign !== undefined && (
        <div className="running">
          <p>{text.working(foreign)}</p>
        </div>
      )}
      {action !== null && (
        <div className={isBad ? 'bad' : action.state}>
          <Outcome action={action} />
          {action.state !== 'running' && (
            <button type="button" className="link" onClick={closeLine}>
              {text.dismiss}
            </button>
          )}
        </div>
      )}
    </div>
  );
}
