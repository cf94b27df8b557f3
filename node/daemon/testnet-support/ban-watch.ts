/** Records the bans of a testnet's node, and finds out whether an owner's ban on any node has cut it off. */

import { existsSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readManifest } from '../../inputs/community/manifest-file.ts';
import { writeFileAtomic } from '../../platform/files/atomic-write.ts';
import { requireFolder } from '../../platform/files/folder-watch.ts';
import type { Logger } from '../../platform/log/logger.ts';
import type { Network } from '../../platform/p2p/interface.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { actionsPath, appendAction } from './actions.ts';
import { isOwnerBan } from './ban-links.ts';
import { automaticBansPath, listBans, namePeers, readAutomaticBans } from './bans.ts';
import type { PolledBans } from './disturbances.ts';
import { readStamp } from './journal.ts';
import { listAbsent } from './listing.ts';
import { findConnected, findSides, listMinorities } from './sides.ts';

/** A hostile guest can have any number of identities banned. */
const MAX_RECORDS = 1000;
const MAX_REASON_LENGTH = 200;
/** Real ms after which a node looks again for a death or start that no action records. */
const RECHECK_MS = 5000;

type HeldBan = ReturnType<Network['bans']>[number];

interface Host {
  name: string;
  dataDir: string;
  /** The folder of a local testnet. */
  labDir: string | null;
  log: Pick<Logger, 'warn'>;
}

export interface BanWatch extends PolledBans {
  /** Call it once the node's network exists. */
  follow(listHeld: Network['bans']): void;
}

/** Exists once any node has had an owner's ban. Until then, no node needs to read the others' folders. */
const markPath = (labDir: string): string => join(labDir, 'has-bans');

function markOwnerBans({ labDir }: Host, held: readonly HeldBan[]): void {
  if (labDir === null || !held.some(({ by }) => by === 'owner')) return;

  requireFolder(labDir);
  writeFileSync(markPath(labDir), '');
}

/** Ends the records of the automatic bans that the node no longer holds, and adds its new ones. */
function storeAutomaticBans({ dataDir }: Host, held: readonly HeldBan[]): void {
  const atMs = Math.floor(readStamp().atMs);
  const unrecorded = new Map(held.flatMap((ban) => (ban.by === 'node' ? [[ban.peerId, ban]] : [])));
  const records = readAutomaticBans(dataDir);

  for (const record of records) {
    if (record.endedMs === null && !unrecorded.delete(record.peerId)) record.endedMs = atMs;
  }
  for (const { peerId, reason, untilMs } of unrecorded.values()) {
    const times = { fromMs: atMs, endedMs: null, untilMs: untilMs! };
    records.push({ peerId, reason: reason.slice(0, MAX_REASON_LENGTH), ...times, pid: process.pid });
  }

  if (records.length > 0)
    writeFileAtomic(automaticBansPath(dataDir), `${JSON.stringify(records.slice(-MAX_RECORDS))}\n`);
}

function describeChange({ by, reason }: HeldBan, peer: string, hasEnded: boolean) {
  if (hasEnded)
    return { kind: 'end', text: `${by === 'owner' ? "owner's" : 'automatic'} ban of ${peer} ended` };

  return by === 'owner'
    ? { kind: 'ban', text: `${peer} banned by the owner` }
    : { kind: 'automatic-ban', text: `${peer} banned automatically: ${reason.slice(0, MAX_REASON_LENGTH)}` };
}

/** Adds the bans of the testnet's own nodes to its history. */
function recordChanges({ name, labDir }: Host, begun: readonly HeldBan[], ended: readonly HeldBan[]): void {
  const manifest = labDir === null ? null : readManifest(labDir);
  if (labDir === null || manifest === null) return;

  // The stamp comes first: of two nodes that ban at once, the one with the later stamp then sees both bans.
  const stamp = readStamp();
  const testnet = { dir: labDir, manifest };
  const names = namePeers(testnet);
  const own = [...ended, ...begun].filter(({ peerId }) => names.has(peerId));
  if (own.length === 0) return;

  const minorities = listMinorities(manifest, findSides(testnet, listAbsent(labDir), listBans(testnet)));
  for (const ban of own) {
    const change = describeChange(ban, names.get(ban.peerId)!, ended.includes(ban));
    appendAction(labDir, { ...stamp, ...change, nodes: [name], minorities });
  }
}

/** Null if no owner's ban is in force. An automatic ban is a symptom, so it never counts. */
function judgeCutOff(labDir: string, name: string): boolean | null {
  const manifest = readManifest(labDir);
  const bans = manifest === null ? [] : listBans({ dir: labDir, manifest }).filter(isOwnerBan);
  if (manifest === null || bans.length === 0) return null;

  const absent = listAbsent(labDir);
  const isConnected = (counted: typeof bans): boolean =>
    findConnected(manifest, findSides({ dir: labDir, manifest }, absent, counted)).includes(name);
  return !isConnected(bans) && isConnected([]);
}

export function watchBans(host: Host): BanWatch {
  const { name, dataDir, labDir, log } = host;
  const identify = ({ by, peerId }: HeldBan): string => `${by} ${peerId}`;
  const subtract = (bans: readonly HeldBan[], others: readonly HeldBan[]): HeldBan[] => {
    const ids = new Set(others.map(identify));
    return bans.filter((ban) => !ids.has(identify(ban)));
  };

  let listHeld: Network['bans'] = () => [];
  let known: HeldBan[] = [];
  let last = { actionBytes: -1, realMs: 0, isCutOff: null as boolean | null };

  // A full disk or a damaged file must not stop the node.
  const attempt = (work: () => void): void => {
    try {
      work();
    } catch (err) {
      if (!(err instanceof WattmeshError) && (err as NodeJS.ErrnoException).syscall === undefined) throw err;
      log.warn({ err }, "cannot keep the testnet's record of bans: its history and checks may lack one");
    }
  };

  return {
    follow(list) {
      listHeld = list;
      known = list();
      attempt(() => markOwnerBans(host, known));
      if (existsSync(automaticBansPath(dataDir))) attempt(() => storeAutomaticBans(host, known));
    },
    review() {
      const held = listHeld();
      const begun = subtract(held, known);
      const ended = subtract(known, held);
      known = held;
      if (begun.length + ended.length === 0) return;

      attempt(() => markOwnerBans(host, begun));
      attempt(() => storeAutomaticBans(host, held));
      attempt(() => recordChanges(host, begun, ended));
    },
    isCutOff() {
      if (labDir === null || !existsSync(markPath(labDir))) return false;

      // Each ban, fault and stop adds an action, so the answer holds while that file does not grow.
      const actionBytes = statSync(actionsPath(labDir), { throwIfNoEntry: false })?.size ?? 0;
      const isStale = last.isCutOff !== null && performance.now() - last.realMs > RECHECK_MS;
      if (actionBytes !== last.actionBytes || isStale) {
        last = { ...last, actionBytes, realMs: performance.now() };
        attempt(() => {
          last.isCutOff = judgeCutOff(labDir, name);
        });
      }
      return last.isCutOff === true;
    },
  };
}
