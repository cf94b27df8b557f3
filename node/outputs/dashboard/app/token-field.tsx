/** Input for the node's RPC token, which is held only in memory until the page closes. */
import { useSyncExternalStore } from 'react';
import { messages } from '../messages.ts';
import { onToken, setToken, tokenState } from '../rpc/client.ts';

/** Whether a token has been entered in any token field. */
export function useHasToken(): boolean {
  return useSyncExternalStore(onToken, tokenState) === 'given';
}

export function TokenField() {
  const state = useSyncExternalStore(onToken, tokenState);
  return (
    <div className="token">
      <label>
        {messages.app.token}
        <input
          type="password"
          autoComplete="off"
          placeholder={state === 'given' ? messages.app.tokenGiven : messages.app.tokenHint}
          aria-invalid={state === 'refused'}
          onChange={(event) => setToken(event.target.value)}
        />
      </label>
      {state === 'refused' && (
        <p role="alert" className="notice bad">
          {messages.app.tokenRefused}
        </p>
      )}
    </div>
  );
}
