/** The node's warnings, and the labels of simulated data. */
import { messages } from '../messages.ts';
import { useRpc } from '../rpc/queries.ts';

const POLL_MS = 5000;

const sentence = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;

export function NodeWarnings() {
  const { data } = useRpc('node_health', {}, { fresh: { everyMs: POLL_MS } });
  return (
    <>
      {data?.warnings?.map(({ code, message, remedy }) => (
        <p key={message} className="notice" style={{ overflowWrap: 'anywhere' }}>
          <strong>{messages.app.warning}</strong> {message} (<code>{code}</code>). {sentence(remedy)}
        </p>
      ))}
      {data?.notices?.map(({ code, message, remedy }) => (
        <p key={code} className="quiet">
          {sentence(message)} {sentence(remedy)}
        </p>
      ))}
    </>
  );
}
