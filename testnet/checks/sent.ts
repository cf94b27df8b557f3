/** Lists the transactions that the nodes took on: from their outboxes, their journals and their answers to the kit. */
import { isDecree } from '../../node/chain/protocol/kinds.ts';
import type { ManifestNode } from '../../node/inputs/community/manifest.ts';
import type { Expired } from '../../node/outputs/reports/chain/lost.ts';
import { findOwner, isGuest, type MarketEvidence } from './causes.ts';
import type { OutboxRow } from './outboxes.ts';
import { listActivities } from './records.ts';

export interface SentTransaction extends Expired {
  sender: ManifestNode;
  account: string;
  /** Earlier releases did not record that of an expired transaction. */
  sequence?: number | undefined;
  acceptedMs: number;
  /** The method that acknowledged it to a client; none for a transaction of an agent or a role. */
  method?: string;
  /** What the outbox says, and at which height; none if it was not read. */
  fate?: Pick<OutboxRow, 'status' | 'settled' | 'code'> & { height: number };
}

/** Lists the transactions that some node saw expire. Without the sender's outbox, the first node that had one dates it. */
function listExpired(evidence: MarketEvidence): SentTransaction[] {
  const { nodes, manifest, fromStep } = evidence;
  const seen = nodes.flatMap(({ node, expired }) =>
    (expired as (Expired & { account?: string })[]).map((each) => {
      const { kind, parties = [], receivedMs = 0 } = each;
      const party = kind === 'observation' ? `oracle-${Number(parties[0]?.slice(2))}` : parties[0];
      const { account = isDecree(kind) ? 'regulator' : (party ?? 'an unknown member') } = each;

      // Either party of a contract may submit it.
      const sender = (kind !== 'contract' && findOwner(account, manifest.nodes)) || node;
      return { ...each, account, sender, acceptedMs: receivedMs };
    }),
  );

  // Only its sender repeats an offer, and nothing is known of a guest's chances.
  const own = seen.filter(
    ({ kind, account, parties = [account] }) =>
      kind === 'observation' || (kind !== 'register' && !parties.some((party) => isGuest(evidence, party))),
  );
  return own.filter(({ step }) => step >= fromStep).sort((a, b) => a.acceptedMs - b.acceptedMs);
}

/** Lists each transaction once for every node that took it on. */
export function listSent(evidence: MarketEvidence): SentTransaction[] {
  const sent = new Map<string, object>();

  for (const { node: sender, outbox } of evidence.nodes) {
    const { height, entries = [] } = outbox ?? {};
    for (const { status, settled, code, orphanedBlock, ...row } of entries)
      sent.set(`${sender.name} ${row.id}`, { ...row, sender, fate: { status, settled, code, height } });
  }

  for (const { node: sender, activity } of listActivities(evidence)) {
    for (const { held, ...write } of activity.history?.writes.toReversed() ?? []) {
      const key = `${sender.name} ${write.id}`;
      if (held !== null) sent.set(key, { ...sent.get(key), ...write, ...held, sender });
    }
  }

  const own = [...sent.values()] as SentTransaction[];
  const ids = new Set(own.map(({ id }) => id));
  return [...own, ...listExpired(evidence).filter(({ id }) => !ids.has(id) && ids.add(id))];
}

/** The writes that a node acknowledged, by its journal or to the kit, and that neither its outbox nor a block holds. */
export function listForgotten(evidence: MarketEvidence): { id: string; node: string; text: string }[] {
  const { nodes, inclusions, received = [] } = evidence;
  const mined = new Set(inclusions.mined);

  return listActivities(evidence).flatMap(({ node: { name: node }, activity: { history } }) => {
    const outbox = nodes.find((each) => each.node.name === node)?.outbox;
    const stored = new Set(outbox?.entries.map(({ id }) => id));
    const answers = received.flatMap((each) =>
      history && each.node === node ? { ...each, held: null } : [],
    );
    const writes = new Map([...answers, ...(history?.writes ?? [])].map((write) => [write.id, write]));

    return [...writes.values()].flatMap(({ id, method, acceptedMs, held }) => {
      const isOwed = outbox ? acceptedMs > outbox.keptFromMs : held === null;
      if (!isOwed || stored.has(id) || mined.has(id)) return [];
      return {
        id,
        node,
        text: `${node} acknowledged ${id} (${method}), and ${held ? 'lost' : 'never stored'} it`,
      };
    });
  });
}
