import { useRef, useState } from 'react';
import { post, type Refusal } from './client.ts';
import type { Words } from './words-en.ts';

export function LoginForm({ words, onLogin }: { words: Words; onLogin: () => void }) {
  const [password, setPassword] = useState('');
  const [refusal, setRefusal] = useState<Refusal | null>(null);
  const isSending = useRef(false);

  // Each wrong attempt counts towards a lockout.
  const submit = async (): Promise<void> => {
    if (isSending.current) return;
    isSending.current = true;
    const refused = await post('/login', { password });
    isSending.current = false;

    setRefusal(refused);
    if (refused === null) onLogin();
  };
  return (
    <form
      className="card login"
      onSubmit={(event) => {
        event.preventDefault();
        void submit();
      }}
    >
      <label htmlFor="password">{words.password}</label>
      <input
        id="password"
        type="password"
        autoComplete="current-password"
        required
        maxLength={100}
        value={password}
        onChange={({ target }) => setPassword(target.value)}
      />
      <p className="note">
        {words.passwordHint} <code>wattmesh member phone</code>
      </p>
      {refusal !== null && (
        <p className="banner" role="alert">
          {words.refused[refusal]}
        </p>
      )}
      <button type="submit" className="primary">
        {words.logIn}
      </button>
    </form>
  );
}
