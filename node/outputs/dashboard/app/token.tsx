/** The header's field for the node's token, and the note by which a form points to it. */
import { useRef, useSyncExternalStore } from 'react';
import { messages } from '../messages.ts';
import { useEnding } from '../rpc/ended.ts';
import { useRpc } from '../rpc/queries.ts';
import { setLinkRefused } from '../rpc/read-key.ts';
import { onToken, readTokenState, setToken, type TokenState } from '../rpc/token.ts';

const text = messages.app.token;
const FIELD_ID = 'token';
const TOKEN_LENGTH = 64;

const useTokenState = (): TokenState => useSyncExternalStore(onToken, readTokenState, readTokenState);

export const useHasToken = (): boolean => useTokenState() === 'given';

/** A finished run signs nothing, and has no field. */
export function TokenInput() {
  const state = useTokenState();
  const field = useRef<HTMLInputElement>(null);
  const dataDir = useRpc('node_info', {}, { fresh: 'step' }).data?.dataDir;
  if (useEnding() !== undefined) return null;

  // Only "Forget" deletes a token, and only a whole one replaces it: keyboard users pass through this field.
  const takeInput = (typed: string) => {
    if (typed.length < (state === 'given' ? TOKEN_LENGTH : 1)) return;

    setToken(typed);
    setLinkRefused(false);
  };
  const forget = () => {
    setToken('');
    field.current?.focus();
  };

  return (
    <div className={`token ${state}`}>
      <input
        id={FIELD_ID}
        ref={field}
        type="password"
        autoComplete="off"
        aria-label={text.label}
        aria-invalid={state === 'refused'}
        placeholder={text.states[state]}
        title={state === 'refused' ? text.refused : text.source()}
        onChange={({ target }) => takeInput(target.value.trim())}
        // A pasted token replaces what the field has, which its dots make hard to see.
        onPaste={({ currentTarget }) => currentTarget.select()}
        // The document keeps no copy that would outlast a refusal or "Forget".
        onBlur={(event) => {
          event.target.value = '';
        }}
      />
      {state === 'given' && (
        <button type="button" title={text.forgetHint} onClick={forget}>
          {text.forget}
        </button>
      )}
      {state === 'refused' && (
        <span role="alert" className="problem">
          {text.refused} {text.source(dataDir)}
        </span>
      )}
    </div>
  );
}

/** Says where the token is and where it goes, until one is set. An alert hides its panel's other note. */
export function TokenNote({ isAlert = false }: { isAlert?: boolean }) {
  const state = useTokenState();
  const dataDir = useRpc('node_info', {}, { fresh: 'step' }).data?.dataDir;
  const hasEnded = useEnding() !== undefined;
  if (state === 'given' || hasEnded) return null;

  return (
    <p className={`token-note ${isAlert ? 'notice bad' : 'quiet'}`} role={isAlert ? 'alert' : undefined}>
      {state === 'refused' ? text.refused : text.needed} {text.source(dataDir)}{' '}
      <button type="button" className="link" onClick={() => document.getElementById(FIELD_ID)?.focus()}>
        {text.enter}
      </button>
    </p>
  );
}
