/** The regulator's list of the members that need attention. */
import { buildAttentionList } from '../../../daemon/rpc/attention.ts';
import type { Warning } from '../../../daemon/rpc/schema/warnings.ts';
import { capitalise } from '../format.ts';
import { useDisplayName } from './names.ts';

interface AttentionProps {
  warnings: readonly Warning[];
  formatRemedy(remedy: string): string;
}

export function Attention({ warnings, formatRemedy }: AttentionProps) {
  const displayName = useDisplayName();
  const list = buildAttentionList(warnings);
  if (list === null) return null;

  return (
    <section className="notice attention" aria-label={list.title}>
      <strong>{list.title}</strong>
      {list.widespread.map(({ code, message, remedy }) => (
        <p key={code}>
          {capitalise(message)} (<code>{code}</code>). {formatRemedy(remedy)}
        </p>
      ))}
      {list.rows.length > 0 && (
        <ul>
          {list.rows.map(({ id, problems }) => (
            <li key={id}>
              <strong>{displayName(id)}</strong>: {problems.join('; ')}
            </li>
          ))}
          {list.more !== null && <li>{formatRemedy(list.more)}</li>}
        </ul>
      )}
      {list.causes.map(({ code, remedy }) => (
        <p key={code}>
          <code>{code}</code>: {formatRemedy(remedy)}
        </p>
      ))}
    </section>
  );
}
