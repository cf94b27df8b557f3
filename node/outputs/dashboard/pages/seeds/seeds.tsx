/** The node's seeds, each with the result of its last dial. */
import { Panel, Table } from '../../app/parts.tsx';
import { seeds as text } from '../../messages/seeds.ts';
import { useRpc } from '../../rpc/queries.ts';

const POLL_MS = 6000;

/** Renders nothing on a node without seeds. */
export function SeedsPanel() {
  const { data } = useRpc('node_health', {}, { fresh: { everyMs: POLL_MS } });
  const seeds = data?.network?.seeds ?? [];
  if (seeds.length === 0) return null;

  return (
    <Panel title={text.title} wide>
      <Table
        caption={text.caption}
        rows={seeds}
        keyOf={({ address }) => address}
        columns={[
          {
            title: text.address,
            cell: ({ address }) => <code title={address}>{address.replace(/\/p2p\/[^/]*$/, '')}</code>,
          },
          {
            title: text.result,
            cell: ({ result, detail }) =>
              result === 'untried' ? (
                detail
              ) : (
                <span className={result === 'connected' ? 'state up' : 'state down'}>{detail}</span>
              ),
          },
          { title: text.remedy, wrap: true, cell: ({ remedy }) => remedy ?? '–' },
        ]}
      />
    </Panel>
  );
}
