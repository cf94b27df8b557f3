/** The observer of a testnet's node: it writes the journal that the testnet's checks and history read. */

import { resolve } from 'node:path';
import type { AbandonedBranch, Notice } from '../../chain/core/events.ts';
import type { Core } from '../../chain/core/node.ts';
import { listParties } from '../../chain/market/parties.ts';
import { senderNameOf } from '../../chain/market/sender-name.ts';
import { accountName } from '../../chain/protocol/accounts.ts';
import { kindOf, transactionIdHex } from '../../chain/protocol/codec.ts';
import { isTestnetNode } from '../../inputs/community/testnet-file.ts';
import type { DataFolder } from '../../inputs/config/data-folder.ts';
import type { NodeConfig } from '../../inputs/config/node-config.ts';
import { checkFolder } from '../../platform/files/folder-watch.ts';
import type { Logger } from '../../platform/log/logger.ts';
import type { LinkRule } from '../../platform/p2p/faults/link-rules.ts';
import { chainClock } from '../../platform/time/clock.ts';
import { describeOrphans, describeReorganisation } from '../api/reorgs.ts';
import {
  createHouseholdFile,
  type HomeDelivery,
  type HouseholdFile,
} from '../roles/metering/household-file.ts';
import type { Metering } from '../roles/metering/metering.ts';
import type { ObservationSource } from '../roles/oracle/oracle.ts';
import type { Refusal } from '../store/chain/refused-blocks.ts';
import type { ReorgRecord } from '../store/chain/reorg-record.ts';
import { watchBans } from '../testnet-support/ban-watch.ts';
import { openDecisionRecord, recordDecisions } from '../testnet-support/decisions.ts';
import { watchDisturbances } from '../testnet-support/disturbances.ts';
import { watchFates } from '../testnet-support/fates.ts';
import { readFaults } from '../testnet-support/faults-file.ts';
import { createGossipRecorder } from '../testnet-support/gossip-record.ts';
import { watchGossip } from '../testnet-support/heard-gossip.ts';
import { watchHistory } from '../testnet-support/history.ts';
import {
  type ChainPosition,
  type Journal,
  type JournalEntry,
  openJournal,
  readRealMs,
  readStamp,
} from '../testnet-support/journal.ts';
import { withStatedPrices } from '../testnet-support/stated-prices.ts';
import { clearStopMark, markEnded, wasCorrupted } from '../testnet-support/stop-marks.ts';
import type { Teardown } from './teardown.ts';

/** Readers count a line of over 2 MiB as damage. Other nodes' journals link the blocks below these. */
const MAX_ANCESTORS = 10_000;

interface Host {
  folder: DataFolder;
  config: NodeConfig;
  log: Logger;
  teardown: Teardown;
}

export type TestnetObserver = NonNullable<ReturnType<typeof observeTestnet>>;

/** Null outside a testnet, because the journal holds a home's private data. */
export function observeTestnet(
  { folder, config, log, teardown }: Host,
  core: Core,
  metering: Metering | null,
) {
  const { genesis } = core.chain.rules;
  if (!isTestnetNode(folder.root, config, genesis)) return null;

  clearStopMark(folder.root);
  const isLight = config.roles.includes('light');
  const labDir = config.dev && config.lab !== null ? resolve(folder.root, config.lab) : null;
  const journal = openJournal(folder.root, Math.floor(chainClock.wallMs()), log, locateChain(core));
  const bans = watchBans({ name: config.name, dataDir: folder.root, labDir, log });
  const disturbances = watchDisturbances(journal, core, metering, bans);
  const history = watchHistory(journal, core, {
    isCorrupted: wasCorrupted(folder.root),
    hasCheckpoint: config.chain.checkpoint !== undefined,
  });
  const noteFates = watchFates(journal, core.chain);
  const recent = createGossipRecorder();
  const gossip = isLight ? null : watchGossip(journal, core, recent.onReceived);
  for (const part of [disturbances, history, gossip, recent]) if (part) teardown.add('journal', part.stop);

  /** Blocks from before this start arrive by synchronisation, which says nothing about propagation. */
  const hasOldTip = (): boolean => core.chain.tip().timestampMs < journal.startedMs;

  return {
    isAfterSave: journal.isAfterSave,
    hasOldTip,
    readStoredLinks: () => (labDir === null ? undefined : readFaults(labDir).links[config.name]),
    withStatedPrices: (source: ObservationSource) =>
      labDir ? withStatedPrices(source, labDir, genesis) : source,
    recorder: recordDecisions(journal, genesis),
    decisions: config.review ? undefined : openDecisionRecord(folder.decisions, log),
    recordAnswers: history.recordAnswers,
    onGossip: (topic: string, bytes: Uint8Array) => gossip?.onGossip(topic, bytes),
    readGossip: recent.read,
    followTraffic: recent.followTraffic,
    onLinks(rules: readonly LinkRule[]): void {
      recent.onLinks(rules);
      disturbances.setLinks(rules);
    },
    onSkew: disturbances.setSkew,
    followBans: bans.follow,
    onBansChange: disturbances.onBansChange,
    onDelivery: (delivery: HomeDelivery) => journal.note({ event: 'delivered', delivery }),
    onPolicy: (entry: Extract<JournalEntry, { event: 'policy' }>) => journal.note(entry),
    onMined({ height, id }: { height: number; id: Uint8Array }): void {
      recent.onMined(id.toHex());
      journal.note({ event: 'mined', height, hash: id.toHex(), atMs: chainClock.wallMs() });
    },
    onIgnored: (refusal: Refusal) => noteRefusal(journal, refusal),
    onAbandoned: ({ forkHeight, tipHeight: oldHeight, tipId }: AbandonedBranch) =>
      journal.note({ event: 'abandoned', forkHeight, oldHeight, oldHash: tipId.toHex(), ...readStamp() }),

    /** `reorg` is the reorganisation that led to a new tip. It is noted first, because the fates refer to it. */
    onNotice(notice: Notice, reorg: ReorgRecord | undefined): void {
      if (notice.type === 'tip') {
        disturbances.onTip();
        if (reorg !== undefined) noteReorganisation(journal, reorg);

        const position = { ...locateChain(core), ancestors: listAncestors(core, notice) };
        if (hasOldTip()) journal.note({ event: 'alive', ...readStamp(), ...position });
        else noteTip(journal, core, position, isLight);
      }

      noteFates(notice);
      if (notice.type === 'invalid') noteRefusal(journal, { ...notice, source: 'peer' });
      if (notice.type === 'dropped') noteDrop(journal, core, notice);
      if (notice.type === 'stranded') noteStranding(journal, core, notice.forkHeight);
    },
  };
}

/** Tells the testnet of a node that has ended while its process runs on. Its launcher sees only processes. */
export function noteLoneEnd(dataDir: string): void {
  if (checkFolder(dataDir) === null) markEnded(dataDir);
}

/** The state of a simulated home, whose deliveries a testnet records. */
export function openHouseholdFile({ folder, log }: Host, testnet: TestnetObserver | null): HouseholdFile {
  return {
    ...createHouseholdFile(folder.household),
    noteUnsaved: (err) =>
      log.warn({ err }, 'cannot save the simulated home: its readings wait for disk space'),
    noteDelivery: (delivery) => testnet?.onDelivery(delivery),
  };
}

function noteReorganisation(journal: Journal, record: ReorgRecord): void {
  const reorg = { ...describeReorganisation(record), blocks: describeOrphans(record) };
  journal.note({ event: 'reorganised', reorg, realMs: readRealMs() });
}

function noteRefusal(journal: Journal, { node, violation, source }: Refusal): void {
  const block = { height: node.height, hash: node.idHex, miner: accountName(node.author) };
  journal.note({ event: 'invalid', block, rule: violation.code, source, ...readStamp() });
}

function noteStranding(journal: Journal, { chain }: Core, forkHeight: number | null): void {
  journal.note({ event: 'stranded', forkHeight, finalHeight: chain.final().height, ...readStamp() });
}

function locateChain({ chain }: Core): ChainPosition {
  const tip = chain.tip();
  const final = chain.final();
  return { hash: tip.idHex, height: tip.height, finalHeight: final.height, finalHash: final.idHex };
}

/** The parents of a notice's new blocks, newest first. A light node's notice may also repeat older blocks. */
export function listAncestors({ chain }: Core, { connected }: Extract<Notice, { type: 'tip' }>): string[] {
  // One event can move the tip twice. Its first notice then describes another block, perhaps a rival.
  if (connected.at(-1)?.node.idHex !== chain.tip().idHex) return [];

  const newest = connected.slice(-MAX_ANCESTORS).reverse();
  const added = newest.filter(({ node }, i) => node.height === chain.tip().height - i);
  return added.map(({ node }) => node.signed.header.body.parent.toHex());
}

function noteTip(journal: Journal, core: Core, position: ChainPosition, isLight: boolean): void {
  const { blocksMined, blocksStale } = core.stats();
  // A light node holds only its member's transactions.
  const transactionCount = isLight ? undefined : core.chain.block(position.hash)?.transactions.length;
  const block = { ...position, miner: accountName(core.chain.tip().author), transactionCount };
  journal.note({ event: 'tip', ...block, ...readStamp(), blocksMined, blocksStale });
}

/** A light node does not learn why the miners dropped its transaction, so they record it. */
function noteDrop(journal: Journal, core: Core, notice: Extract<Notice, { type: 'dropped' }>): void {
  const { body } = notice.transaction;
  const { code } = notice.violation;
  const id = transactionIdHex(notice.transaction);
  const dropped = { id, kind: kindOf(body), step: body.step, parties: listParties(body) };
  if (code !== 'TX_EXPIRED') return journal.note({ event: 'refused', refusal: { ...dropped, code } });

  // A transaction of an orphaned block was in no mempool.
  const receivedMs = notice.receivedMs ?? core.mempool.firstSeenMs(id) ?? Math.floor(chainClock.wallMs());
  const slot = { account: senderNameOf(body), sequence: body.sequence };
  journal.note({ event: 'expired', transaction: { ...dropped, receivedMs, ...slot } });
}
