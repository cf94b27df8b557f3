/** Every figure of the community, with its definition. A finished run leads with those of its summary. */
import { FIGURES, type FigureKey, NODE_FIGURE_KEYS } from '../../../../chain/accounting/figures.ts';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { formatFigure, nameFigure } from '../../app/figures.ts';
import { messages } from '../../messages.ts';
import { useEnding } from '../../rpc/ended.ts';

export function AllFigures({ figures }: Pick<Result<'community_getKpis'>, 'figures'>) {
  const saving = useEnding()?.run?.saving;
  const rows: [FigureKey, string | number | null][] = NODE_FIGURE_KEYS.map((key) => [
    key,
    figures?.[key] ?? null,
  ]);
  if (saving) {
    rows.unshift(
      ['savingsWithStoresNanoEur', saving.savingNanoEur],
      ['membersWorseOffWithStores', saving.membersWorseOff],
    );
  }

  return (
    <details className="panel below">
      <summary>{messages.live.allFigures}</summary>
      <dl className="fields definitions">
        {rows.map(([key, value]) => (
          <div key={key} data-figure={key}>
            <dt>{nameFigure(key)}</dt>
            <dd>
              <b>{formatFigure(key, value)}</b>
              <small>{FIGURES[key].definition.replaceAll('`', '')}</small>
            </dd>
          </div>
        ))}
      </dl>
    </details>
  );
}
