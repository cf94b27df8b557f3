/**
 * The member's sealed orders: committed first, then revealed once their step's reveal window opens. An order is saved
 * to disk before its commitment is sent, so that a restarted node can still reveal it.
 */
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import * as z from 'zod';
import type { Core } from '../../../chain/core/node.ts';
import { checkOrderTerms, enterOrder } from '../../../chain/market/rules/orders.ts';
import { computeCommitment, listHiddenOrders } from '../../../chain/market/rules/sealed.ts';
import { reserve } from '../../../chain/market/rules/shared.ts';
import type { Violation } from '../../../chain/market/violation.ts';
import { revealWindow } from '../../../chain/market/windows.ts';
import { createBody, kindOf, payloadOf } from '../../../chain/protocol/codec.ts';
import { Genesis, type OrderPayload, type TransactionBody } from '../../../chain/protocol/types.ts';
import { removeTemporaryFiles, writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { equalBytes, fromHex } from '../../../platform/util/bytes.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { nextBlock } from '../../store/chain/next-block.ts';

const SALT_BYTES = 32;

const KeptOrder = z.strictObject({
  step: z.int().min(0),
  account: z.int().min(0),
  sequence: z.int().min(0),
  order: z.strictObject({
    side: z.int().min(0),
    energyWh: z.int().min(0),
    limitMicroEurPerKwh: z.int(),
  }),
  /** 32 bytes. */
  saltHex: z.string().regex(/^[0-9a-f]{64}$/),
});
export type KeptOrder = z.infer<typeof KeptOrder>;

/** Storage that keeps sealed orders across restarts. */
export interface SealedFile {
  load(): KeptOrder[];
  save(orders: readonly KeptOrder[]): void;
}

export interface SealedOrders {
  /** Saves an order and returns its commitment. Throws SEALED_NOT_KEPT, in which case nothing may be committed. */
  seal(order: TransactionBody): TransactionBody;
  /** The order behind a commitment; null if another node sealed it, or its reveal window has closed. */
  findTerms(commitment: Uint8Array): OrderPayload | null;
  /** The member's orders for a step whose commitment is unrevealed on the chain or in the mempool. */
  committed(core: Core, account: number, step: number): CommittedOrder[];
  /** A member's reveals that are due: the commitment is unrevealed, the window is open, and no reveal is pending. */
  reveals(core: Core, account: number): TransactionBody[];
}

export interface CommittedOrder {
  readonly sequence: number;
  /** Null: another node of the member sealed it. */
  readonly order: OrderPayload | null;
}

interface Entry {
  readonly kept: KeptOrder;
  readonly commitment: Uint8Array;
}

export function isRevealOf(
  body: TransactionBody,
  order: Pick<KeptOrder, 'step' | 'account' | 'sequence'>,
): boolean {
  const { step, account, sequence } = order;
  return (
    kindOf(body) === 'reveal' && body.step === step && body.account === account && body.sequence === sequence
  );
}

/** The outbox repeats a reveal that it has accepted. One that was refused must be submitted again. */
function isRevealPending({ mempool }: Core, order: KeptOrder): boolean {
  return mempool.list().some(({ transaction }) => isRevealOf(transaction.body, order));
}

/** Throws SEALED_FILE if the file is corrupt, because starting without it would forfeit the deposits of its orders. */
export function readSealedFile(path: string): KeptOrder[] {
  if (!existsSync(path)) return [];

  try {
    return z.array(KeptOrder).parse(JSON.parse(readFileSync(path, 'utf8')));
  } catch (cause) {
    throw new WattmeshError({
      code: 'SEALED_FILE',
      message: `the sealed orders file ${path} is corrupt`,
      remedy: 'move it away; each unrevealed order in it forfeits its deposit',
      cause,
    });
  }
}

/** A data folder's sealed orders file. */
export function createSealedFile(path: string): SealedFile {
  return {
    load() {
      removeTemporaryFiles(path);
      return readSealedFile(path);
    },
    // Owner-only: anyone who reads an order before its reveal could trade on it.
    save: (orders) => writeFileAtomic(path, `${JSON.stringify(orders)}\n`, { mode: 0o600 }),
  };
}

/** `salt` must be unknown to others: orders could be guessed from their commitments otherwise. */
export function createSealedOrders(given: {
  genesis: Genesis;
  file: SealedFile;
  salt: (length: number) => Uint8Array;
}): SealedOrders {
  const { genesis, file, salt } = given;
  const genesisRoot = Genesis.hashTreeRoot(genesis);
  const entryOf = (kept: KeptOrder): Entry => {
    const commitment = computeCommitment({ genesisRoot, ...kept, salt: fromHex(kept.saltHex)! });
    return { kept, commitment };
  };

  let entries = file.load().map(entryOf);

  const isDue = ({ kept, commitment }: Entry, core: Core): boolean => {
    const { step, account, sequence } = kept;
    if (core.clockMs() < revealWindow(genesis, step).fromMs) return false;

    const { state } = core.chain.execution(core.chain.tip());
    if (step < state.market().nextToClear) return false;

    const isHidden = listHiddenOrders({ state }, step).some(
      (held) =>
        held.account === account && held.sequence === sequence && equalBytes(held.commitment, commitment),
    );
    return isHidden && !isRevealPending(core, kept);
  };

  const findTerms = (commitment: Uint8Array): OrderPayload | null =>
    entries.find((entry) => equalBytes(entry.commitment, commitment))?.kept.order ?? null;

  return {
    findTerms,
    seal(body) {
      const { step, account, sequence } = body;
      const { side, energyWh, limitMicroEurPerKwh } = payloadOf(body, 'order');
      const order = { side, energyWh, limitMicroEurPerKwh };
      const entry = entryOf({ step, account, sequence, order, saltHex: salt(SALT_BYTES).toHex() });

      // Saved before the commitment is sent: without the salt, the order could not be revealed.
      try {
        file.save([...entries, entry].map(({ kept }) => kept));
      } catch (cause) {
        throw new WattmeshError({
          code: 'SEALED_NOT_KEPT',
          message: `a sealed order could not be written to disk: ${(cause as Error).message}`,
          remedy: 'free disk space or fix the permissions; no order was placed',
          cause,
        });
      }

      entries.push(entry);
      const payload = { commitment: entry.commitment };
      return createBody({ kind: 'sealedOrder', step, account, sequence, payload });
    },
    committed(core, account, step) {
      const { state } = core.chain.execution(core.chain.tip());
      const own = listHiddenOrders({ state }, step).filter((held) => held.account === account);
      const waiting = core.mempool.list().flatMap(({ transaction: { body } }) => {
        if (kindOf(body) !== 'sealedOrder' || body.step !== step || body.account !== account) return [];
        return [{ sequence: body.sequence, ...payloadOf(body, 'sealedOrder') }];
      });

      return [...own, ...waiting].map(({ sequence, commitment }) => ({
        sequence,
        order: findTerms(commitment),
      }));
    },
    reveals(core, account) {
      // The file is updated when the next order is sealed.
      entries = entries.filter(({ kept }) => core.clockMs() < revealWindow(genesis, kept.step).untilMs);

      return entries
        .filter((entry) => entry.kept.account === account && isDue(entry, core))
        .map((entry) => {
          const { step, sequence, order, saltHex } = entry.kept;
          const payload = { order, salt: fromHex(saltHex)! };
          return createBody({ kind: 'reveal', step, account, sequence, payload });
        });
    },
  };
}

/**
 * Predicts whether an order's reveal would be rejected, given the member's other commitments; null if no
 * violation is foreseeable. Committing to such an order would forfeit its deposit.
 */
export function precheckReveal(
  core: Core,
  sealed: SealedOrders,
  body: TransactionBody,
  context = nextBlock(core),
): Violation | null {
  const { step, account } = body;
  for (const { sequence, order } of sealed.committed(core, account, step)) {
    // The chain itself refuses a second order of one sequence, at no cost.
    if (order !== null && sequence !== body.sequence) enterOrder(context, { ...body, sequence }, order);
  }

  reserve(context, account, context.genesis.params.depositNanoEur);
  return checkOrderTerms(context, body, payloadOf(body, 'order'));
}

/** Opens a node's sealed orders at `path`; undefined if the community uses open orders. Throws SEALED_FILE. */
export function openSealedOrders(genesis: Genesis, path: string): SealedOrders | undefined {
  if (!genesis.params.sealedOrders) return undefined;
  return createSealedOrders({ genesis, file: createSealedFile(path), salt: randomBytes });
}
