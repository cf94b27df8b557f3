/** The batches that a full node writes. */
import type { HeaderNode } from '../consensus/header-chain.ts';
import { type Chain, listSideBranch } from './chain.ts';
import type { Effect, PersistBatch, StoredBlock } from './events.ts';
import type { Producer } from './producer.ts';
import type { Snapshots } from './snapshots.ts';

/** The part of the core's state that is needed to write batches. */
export interface Persister {
  readonly chain: Chain;
  readonly snapshots: Snapshots;
  readonly producer: Producer | null;
  /** Blocks of the main chain whose body is damaged on disk, by id. */
  readonly repairs: Map<string, HeaderNode>;
  effects: Effect[];
  nextBatch: number;
  /** The witness that was last written to disk. */
  storedWitness: HeaderNode | null;
}

type Snapshot = PersistBatch['snapshots'][number];

interface Content {
  connected?: readonly HeaderNode[];
  /** One of the connected blocks that needs no second write. */
  stored?: HeaderNode | undefined;
  /** A block that this node has just signed on the tip. It is written with its guard, and committed in the tip's place. */
  own?: StoredBlock;
  /** Executed blocks of a deep fork, and their states at snapshot heights. */
  staged?: Pick<PersistBatch, 'blocks' | 'snapshots'>;
}

/** Emits a batch that commits the current tip, and returns its number. */
export function persist(machine: Persister, { connected = [], stored, own, staged }: Content): number {
  const { chain, snapshots } = machine;
  const { write, drop, restart, baseHeight } = snapshots.plan(chain, connected);
  chain.raiseBase(baseHeight);
  for (const [idHex, { height }] of machine.repairs) if (height <= baseHeight) machine.repairs.delete(idHex);

  const tip = own?.node ?? chain.tip();
  const final = chain.final();
  const batch = machine.nextBatch++;
  chain.persisting(batch);

  const blocks = connected
    .filter((node) => node !== stored)
    .map((node) => ({
      node,
      block: chain.block(node.idHex)!,
      receipts: chain.execution(node).receipts,
    }));
  const stateOf = (node: HeaderNode): Snapshot => ({
    height: node.height,
    id: node.id,
    state: chain.execution(node).state.serialize(),
  });
  // A staged state is written and deleted at once: only its milestone, if it has one, stays.
  const transient = staged?.snapshots ?? [];

  machine.effects.push({
    type: 'persist',
    batch: {
      batch,
      blocks: staged?.blocks ?? (own ? [own] : blocks),
      snapshots: [...write.map(stateOf), ...transient],
      dropSnapshots: [...drop, ...transient].map(({ height, id }) => ({ height, id })),
      commit: {
        tipId: tip.id,
        tipHeight: tip.height,
        finalHeight: final.height,
        finalId: final.id,
        snapshotHeight: restart.height,
        baseHeight,
      },
      authored: own ? { parent: tip.parent!.id, id: tip.id, height: tip.height } : null,
      forgetAuthored: machine.producer?.pruneGuards(final.height, chain.archivedHeight()) ?? [],
      ...recordDeepWitness(machine),
    },
  });
  return batch;
}

/** The witness's branch, in the first batch after which a restart could no longer execute it. */
function recordDeepWitness(machine: Persister): Pick<PersistBatch, 'witness'> {
  const { chain } = machine;
  const witness = chain.witness();
  if (witness === chain.tip() || witness === machine.storedWitness) return {};

  const side = listSideBranch(chain, witness);
  if (side[0]!.height > chain.lowestFork()) return {};

  machine.storedWitness = witness;
  return buildWitnessRecord(chain, side);
}

export function buildWitnessRecord(chain: Chain, side: readonly HeaderNode[]): Pick<PersistBatch, 'witness'> {
  return side.length === 0 ? {} : { witness: side.map((node) => ({ node, block: chain.block(node.idHex) })) };
}
