/**
 * No signature leaves before its guard is durable. The checker searches the raw bytes of every outgoing message, so it
 * also covers protocols that it does not know.
 */
import { blockId } from '../../../chain/protocol/codec.ts';
import { headerMessage } from '../../../chain/protocol/signing.ts';
import type { Header } from '../../../chain/protocol/types.ts';
import { authoredKey, blockKey, headerKey } from '../../../platform/storage/layout.ts';
import type { Machine } from '../engine/world.ts';
import type { Checkers } from './checker-types.ts';

/** A block that a miner has found since its start. */
interface Found {
  readonly boots: number;
  readonly height: number;
  readonly idHex: string;
  /** Its id, and its signature under each of the miner's keys. */
  readonly traces: readonly Uint8Array[];
  /** Any of these records stops the miner from signing on the same parent after a restart. */
  readonly guardKeys: readonly Uint8Array[];
}

export interface SignatureChecker {
  noteFound(machine: Machine, header: Header): void;
  checkMessage(machine: Machine, path: string, bytes: Uint8Array): void;
  /** RPC, subscriptions and roles read the block tree. */
  checkTree(machine: Machine): void;
}

export function createSignatureChecker(report: Checkers['report']): SignatureChecker {
  const found = new Map<Machine, Found[]>();

  function listUnguarded(machine: Machine): Found[] {
    const isUnguarded = ({ boots, guardKeys }: Found) =>
      boots === machine.boots && guardKeys.every((key) => machine.disk.stored(key) === undefined);
    const left = found.get(machine)?.filter(isUnguarded) ?? [];

    if (left.length === 0) found.delete(machine);
    else found.set(machine, left);
    return left;
  }

  return {
    noteFound: (machine, header) =>
      void found.set(machine, [...listUnguarded(machine), describe(machine, header)]),
    checkMessage(machine, path, bytes) {
      if (!found.has(machine)) return;

      const message = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
      for (const { height, traces } of listUnguarded(machine)) {
        if (!traces.some((trace) => message.includes(trace as Buffer))) continue;
        report('durability', machine, `sent block ${height} by ${path} before its guard was synced`);
      }
    },
    checkTree(machine) {
      if (!found.has(machine)) return;

      for (const { height, idHex } of listUnguarded(machine)) {
        if (machine.core?.chain.node(idHex) === undefined) continue;
        report('durability', machine, `shows block ${height} to clients before its guard was synced`);
      }
    },
  };
}

function describe({ boots, options, world }: Machine, header: Header): Found {
  const { height, parent } = header.body;
  const id = blockId(header);
  const { signer, nextSigner } = options.miner!;
  const message = headerMessage(world.rules.genesisRoot, header);

  return {
    boots,
    height,
    idHex: id.toHex(),
    traces: [id, ...[signer, nextSigner].flatMap((key) => (key ? [key.sign(message)] : []))],
    guardKeys: [authoredKey(parent), blockKey(height, id), headerKey(height, id)],
  };
}
