/** The node's warnings, and the labels of simulated data. */

import { isAboutMembers } from '../../../daemon/rpc/attention.ts';
import { addressCommands } from '../../../platform/util/printed-commands.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { capitalise, toSentence } from '../format.ts';
import { messages } from '../messages.ts';
import { useRpc } from '../rpc/queries.ts';
import { useTestnet } from '../rpc/testnet.ts';
import { Attention } from './attention.tsx';
import { useHomes } from './names.ts';
import { Notes } from './notes.tsx';
import { Lacking } from './unknown.tsx';

const POLL_MS = 5000;
/** These notices only say what kind of data is shown, so they fold away. */
const LABELS: Readonly<Record<string, string>> = messages.app.dataLabels;

/** On a testnet, a command without an address would go to the first node, and not to the one that serves this page. */
function useRemedyFormat(): (remedy: string) => string {
  const option = useHomes().length === 0 ? '' : ` --rpc ${shellWord(location.origin)}`;
  return (remedy) => toSentence(addressCommands(remedy, (addressee) => (addressee === 'node' ? option : '')));
}

export const useHealth = () => useRpc('node_health', {}, { fresh: { everyMs: POLL_MS } });

export function NodeWarnings() {
  const health = useHealth();
  const { data, error } = health;
  const isTestnet = useTestnet().data !== undefined;
  const formatRemedy = useRemedyFormat();

  // The banner already names a testnet's split.
  const warnings = data?.warnings?.filter(
    (warning) => !isAboutMembers(warning) && !(isTestnet && warning.code === 'NETWORK_SPLIT'),
  );
  const notices = data?.notices ?? [];
  const folded = notices.filter(({ code }) => code in LABELS);
  const others = notices.filter((notice) => !folded.includes(notice));

  return (
    <>
      {error !== null && <Lacking what={messages.unknown.warnings} requests={[health]} />}
      {data?.sync.state === 'catching-up' && (
        <p className="notice">
          {toSentence(data.sync.detail)} {data.sync.remedy !== null && formatRemedy(data.sync.remedy)}
        </p>
      )}
      {warnings?.map(({ code, message, remedy }) => (
        <p key={message} className="notice" style={{ overflowWrap: 'anywhere' }}>
          <strong>{messages.app.warning}</strong> {message} (<code>{code}</code>). {formatRemedy(remedy)}
        </p>
      ))}
      <Attention warnings={data?.warnings ?? []} formatRemedy={formatRemedy} />
      {others.map(({ code, message, remedy }) => (
        <p key={code} className="quiet">
          {toSentence(message)} {formatRemedy(remedy)}
        </p>
      ))}
      {folded.length > 0 && (
        <Notes title={capitalise([...new Set(folded.map(({ code }) => LABELS[code]))].join(', '))}>
          {folded.map(({ code, message, remedy }) => (
            <p key={code}>
              {toSentence(message)} {formatRemedy(remedy)}
            </p>
          ))}
        </Notes>
      )}
    </>
  );
}
