/** What a private node shows in place of the dashboard until it has the read key, and the button that forgets the key. */
import { type ReactNode, useState, useSyncExternalStore } from 'react';
import { readKey as text } from '../messages/read-key.ts';
import { messages } from '../messages.ts';
import { useRpc } from '../rpc/queries.ts';
import { forgetReadKey, hasReadKey, hasRefusedLink, onSecret, setLinkRefused } from '../rpc/read-key.ts';

/** Every page needs `node_info`, so its refusal stands for all. A new attempt keeps the last outcome until it ends. */
function useIsLocked(): boolean {
  const { error, isSuccess } = useRpc('node_info', {}, { fresh: 'step' });
  const [wasLocked, setWasLocked] = useState(false);

  const isLocked = error?.code === 'RPC_UNAUTHORISED' || (wasLocked && !isSuccess);
  if (isLocked !== wasLocked) setWasLocked(isLocked);
  return isLocked;
}

export function UnlessLocked({ children }: { children: ReactNode }) {
  if (!useIsLocked()) return children;

  return (
    <main className="locked">
      <h1>{text.title}</h1>
      <RefusedLink />
      <p>{text.howTo}</p>
      <p>
        <code>wattmesh status --data-dir DIR</code>
      </p>
      <p className="quiet">{text.elsewhere}</p>
    </main>
  );
}

export function RefusedLink() {
  const isRefused = useSyncExternalStore(onSecret, hasRefusedLink, hasRefusedLink);
  const hasKey = useSyncExternalStore(onSecret, hasReadKey, hasReadKey);
  if (!isRefused) return null;

  return (
    <p className="notice" role="alert">
      {text.linkRefused} {hasKey && text.keyStays}{' '}
      <button type="button" className="link" onClick={() => setLinkRefused(false)}>
        {messages.app.action.dismiss}
      </button>
    </p>
  );
}

export function ForgetReadKey() {
  if (!useSyncExternalStore(onSecret, hasReadKey, hasReadKey)) return null;

  return (
    <p className="quiet">
      {text.kept}{' '}
      <button type="button" className="link" onClick={forgetReadKey}>
        {text.forget}
      </button>
    </p>
  );
}
