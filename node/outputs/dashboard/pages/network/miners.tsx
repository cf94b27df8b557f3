/** Each miner's share of blocks next to its share of hash power, and its omitted transactions. */
import { AccountLink, Await, Table } from '../../app/parts.tsx';
import { count, share } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import { useTestnet } from '../../rpc/testnet.ts';
import { DETAILS_PACE } from './details-pace.ts';

const text = messages.network;

export function Miners() {
  const kpis = useRpc('community_getKpis', {}, DETAILS_PACE);
  const lab = useTestnet();
  const omissions = useRpc('mining_getOmissions', {}, DETAILS_PACE);
  return (
    <Await query={kpis}>
      {({ blocksPerMiner }) => {
        const power = new Map(lab.data?.nodes.map((node) => [node.member, node.hashesPerSecond]));
        const omitted = new Map(omissions.data?.authors.map((row) => [row.author, row.omittedTransactions]));
        const rows = blocksPerMiner.map(({ member, blocks }) => ({
          member,
          blocks,
          hashesPerSecond: power.get(member) ?? null,
          omitted: omitted.get(member) ?? null,
        }));
        const allBlocks = rows.reduce((sum, { blocks }) => sum + blocks, 0);
        const allHashes = rows.reduce((sum, { hashesPerSecond }) => sum + (hashesPerSecond ?? 0), 0);
        const part = (value: number | null, whole: number) =>
          value === null || whole === 0 ? '–' : share((10_000 * value) / whole);
        return (
          <>
            <Table
              caption={text.miners}
              rows={rows}
              keyOf={({ member }) => member}
              columns={[
                { title: text.miner, cell: ({ member }) => <AccountLink account={member} /> },
                { title: text.blocks, numeric: true, cell: ({ blocks }) => count(blocks) },
                { title: text.shareOfBlocks, numeric: true, cell: ({ blocks }) => part(blocks, allBlocks) },
                {
                  title: text.shareBar,
                  bar: true,
                  cell: ({ blocks }) => (
                    <meter
                      min={0}
                      max={Math.max(1, allBlocks)}
                      value={blocks}
                      aria-label={text.shareOfBlocks}
                    />
                  ),
                },
                { title: text.hashes, numeric: true, cell: (row) => count(row.hashesPerSecond) },
                {
                  title: text.shareOfHashes,
                  numeric: true,
                  cell: (row) => part(row.hashesPerSecond, allHashes),
                },
                { title: text.omitted, numeric: true, cell: (row) => count(row.omitted) },
              ]}
            />
            {allHashes > 0 && <p className="quiet">{text.minersHint}</p>}
            {omitted.size > 0 && <p className="quiet">{text.omittedHint}</p>}
          </>
        );
      }}
    </Await>
  );
}
