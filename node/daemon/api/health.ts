/** The checks of `node_health`, `/readyz` and `wattmesh status`. Each reports what the node has observed. */

import { describeFullDisk } from '../access/disk-space.ts';
import { findDiskStall } from '../access/disk-stall.ts';
import { describeGenesisWait } from '../access/genesis-wait.ts';
import type { NodeAccess } from '../access/node-access.ts';
import { hasFellowMiners, reportSync } from '../access/sync-report.ts';
import type { Result } from '../rpc/schema/methods.ts';

type Health = Result<'node_health'>;
type Finding = Omit<Health['checks'][number], 'name'>;

/** The longest text of a result. */
const MAX_DETAIL_LENGTH = 1000;

const countOf = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

function checkPeers(access: NodeAccess): Finding {
  const peers = access.network.peers().length;
  if (peers === 0) {
    const ok = !hasFellowMiners(access);
    return { ok, detail: ok ? '0 peers; this node is the only miner' : '0 peers' };
  }

  // A light node joins no mesh of blocks.
  if (access.store.isLight) return { ok: true, detail: countOf(peers, 'peer') };

  const inMesh = access.network.meshPeers('block').length;
  return { ok: true, detail: `${countOf(peers, 'peer')}, ${inMesh} in the gossip mesh` };
}

function checkSafeMode({ core }: NodeAccess): Finding {
  const reason = core.chain.safeMode();
  return { ok: reason === null, detail: reason === null ? 'not in safe mode' : `safe mode: ${reason}` };
}

function checkStorage(access: NodeAccess): Finding {
  if (access.store.raw?.hasCorruptTable?.()) {
    return { ok: false, detail: 'a database file is corrupt: restart the node to repair it' };
  }

  const damaged = access.damage().filter((damage) => !damage.repaired).length;
  if (damaged === 0) return { ok: true, detail: 'no known corrupt records' };
  return { ok: false, detail: `${countOf(damaged, 'corrupt record')} waiting for repair` };
}

/** Says why the node can store nothing more; null if it can. */
function describeDiskFault(access: NodeAccess): string | null {
  const full = describeFullDisk(access);
  if (full !== null) return `STORE_NO_SPACE: ${full}`;

  const stall = findDiskStall(access);
  return stall && `STORE_STALLED: ${stall.message}`;
}

/** Describes the writes to a disk that is neither full nor stalled. A failed write of the chain stops the node. */
function checkWrites({ core, metering, listPendingWrites }: NodeAccess): Finding {
  const failure = core.outbox?.saveFailure() ?? metering?.store.failure();
  if (failure)
    return { ok: false, detail: `${failure.code}: ${failure.message}`.slice(0, MAX_DETAIL_LENGTH) };

  const pending = listPendingWrites?.() ?? [];
  if (pending.length === 0) return { ok: true, detail: 'no pending writes' };

  const count = pending.reduce((sum, writes) => sum + writes.count, 0);
  const seconds = Math.max(...pending.map(({ waitedSeconds }) => waitedSeconds));
  const wait = seconds === 0 ? '' : `, waiting for ${seconds} s`;
  return { ok: true, detail: `${countOf(count, 'pending write')}${wait}` };
}

export function reportHealth(access: NodeAccess): Health {
  const unready = access.unready();
  const sync = reportSync(access);
  const diskFault = describeDiskFault(access);
  const genesisWait = describeGenesisWait(access);

  return {
    live: true,
    ready: unready.length === 0 && diskFault === null,
    checks: [
      { name: 'peers', ...checkPeers(access) },
      { name: 'sync', ok: sync.state === 'in-sync', detail: sync.detail },
      { name: 'chain', ...checkSafeMode(access) },
      { name: 'storage', ...checkStorage(access) },
      { name: 'disk', ...(diskFault === null ? checkWrites(access) : { ok: false, detail: diskFault }) },
      // Waiting is no fault: a node that is ready before the start is on time.
      ...(genesisWait === null ? [] : [{ name: 'start', ok: true, detail: genesisWait }]),
      ...unready.map((detail) => ({ name: 'readiness', ok: false, detail })),
    ],
    clock: access.clockOffset?.() ?? null,
    sync,
  };
}
