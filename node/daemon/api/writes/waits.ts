/**
 * Keeps writes from hiding a stalled disk. A call that waits holds one of the server's few places, and once those are
 * taken, nobody can ask the node what is wrong. Only the wait ends here: the write goes on.
 */
import { WattmeshError } from '../../../platform/util/errors.ts';
import { type DiskStall, findDiskStall } from '../../access/disk-stall.ts';
import type { NodeAccess } from '../../access/node-access.ts';
import type { RpcContext } from '../../rpc/schema/methods.ts';

/** Real ms. A client that has closed only its sending side looks as if it had left, and has this long for its answer. */
const CHECK_MS = 250;

/** The readings may lie on a disk of their own, which no write needs. */
function findWriteStall(access: NodeAccess): DiskStall | null {
  const stall = findDiskStall(access);
  return stall?.stores.some((store) => store !== 'readings') ? stall : null;
}

/** Call it before a new write is signed or stored. Throws STORE_STALLED. */
export function refuseIfStalled(access: NodeAccess): void {
  const stall = findWriteStall(access);
  if (stall === null) return;

  throw new WattmeshError({
    code: 'STORE_STALLED',
    message: `${stall.message}, so this call has signed and submitted nothing`,
    remedy:
      "check the node's disk, and repeat the call once it responds; an earlier call that got no answer may still take effect",
  });
}

function explainOpenOutcome(stall: DiskStall | null): WattmeshError {
  return new WattmeshError({
    code: 'WRITE_PENDING',
    message: `the write is signed but not yet confirmed, and may still take effect${stall === null ? '' : `: ${stall.message}`}`,
    remedy:
      'do not replace it with a new one; later, repeat the call unchanged if it has a request id, or else look for it in "wattmesh rpc tx_getOutbox"',
    details: { mayHaveArrived: true },
  });
}

function waitUnless<T>(access: NodeAccess, write: Promise<T>, isOver: () => boolean): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setInterval(() => {
      if (!isOver()) return;
      clearInterval(timer);
      reject(explainOpenOutcome(findWriteStall(access)));
    }, CHECK_MS).unref();

    write.finally(() => clearInterval(timer)).then(resolve, reject);
  });
}

/** A client that has left keeps its place while the disk works, so that it cannot pile up writes. Throws WRITE_PENDING. */
export function awaitWrite<T>(access: NodeAccess, { hasLeft }: RpcContext, write: Promise<T>): Promise<T> {
  return waitUnless(access, write, () => hasLeft?.() === true && findWriteStall(access) !== null);
}

/** Waits for an earlier call's write while the client is connected and the disk works. Throws WRITE_PENDING. */
export function awaitRepeat<T>(
  access: NodeAccess,
  { hasLeft }: RpcContext,
  join: () => Promise<T>,
): Promise<T> {
  const stall = findWriteStall(access);
  if (stall !== null) throw explainOpenOutcome(stall);

  return waitUnless(access, join(), () => hasLeft?.() === true || findWriteStall(access) !== null);
}
