/** Header validation: all checks that need no body. */

import { equalBytes } from '../../platform/util/bytes.ts';
import { type Violation, violation } from '../market/violation.ts';
import { accountName } from '../protocol/accounts.ts';
import { blockId } from '../protocol/codec.ts';
import { headerMessage, type Verifier, verifySignature } from '../protocol/signing.ts';
import type { Genesis, Header, SignedHeader } from '../protocol/types.ts';
import { isKnownVersion } from '../protocol/versions.ts';
import { earliestAuthorMs } from './author-spacing.ts';
import { finalityOf } from './finality.ts';
import type { HeaderNode } from './header-chain.ts';
import { authorsOf, checkSignal } from './miner-set.ts';
import { isBelowTarget, minSpacingMs, nextTarget } from './target.ts';

/** Constants and services shared by a whole chain. */
export interface ChainRules {
  readonly genesis: Genesis;
  readonly genesisRoot: Uint8Array;
  readonly verifier: Verifier;
  /** Overrides the proof-of-work check, for simulations. */
  readonly hasWork?: (header: Header, id: Uint8Array) => boolean;
}

/** Minimum tolerance for clocks that run ahead. */
const FUTURE_TOLERANCE_MS = 10_000;

/** A header with a later timestamp is deferred until it is due; it is never invalid for that reason. */
export function latestTimestampMs(nowMs: number, spacingMs: number): number {
  return nowMs + Math.max(2 * spacingMs, FUTURE_TOLERANCE_MS);
}

/** Earliest timestamp of a block on this parent. */
export function earliestTimestampMs(parent: HeaderNode, spacingMs: number): number {
  return parent.timestampMs + minSpacingMs(spacingMs);
}

/** Target of the block on this parent. */
export function targetAfter(parent: HeaderNode, spacingMs: number): bigint {
  const known = targets.get(parent);
  if (known?.spacingMs === spacingMs) return known.target;

  const target = nextTarget(parent, parent.parent?.timestampMs ?? null, spacingMs);
  targets.set(parent, { spacingMs, target });
  return target;
}

/** Cache by parent: mining and validation need the same target. */
const targets = new WeakMap<HeaderNode, { spacingMs: number; target: bigint }>();

/**
 * Runs the cheap checks. Proof of work is checked before the signature, so that a flood costs the sender more than the
 * receiver. Returns null if the header is valid.
 */
export function checkHeader(rules: ChainRules, parent: HeaderNode, signed: SignedHeader): Violation | null {
  const { body } = signed.header;
  const { spacingMs, authorSpacing } = rules.genesis.params;

  // Execution decides whether a higher version was authorised.
  if (!isKnownVersion(body.version) || body.version < parent.signed.header.body.version) {
    return violation('BLOCK_VERSION', `unsupported version ${body.version}`);
  }
  if (!equalBytes(body.parent, parent.id)) return violation('BLOCK_PARENT', 'parent hash mismatch');
  if (body.height !== parent.height + 1) {
    return violation('BLOCK_HEIGHT', `height ${body.height} on a parent at ${parent.height}`);
  }

  // The target depends only on earlier blocks, so a miner gains nothing by choosing its timestamp.
  const target = targetAfter(parent, spacingMs);
  if (body.target !== target)
    return violation('BLOCK_TARGET', `invalid target ${body.target}: expected ${target}`);
  if (body.timestampMs < earliestTimestampMs(parent, spacingMs)) {
    return violation('BLOCK_TIME_TOO_OLD', `timestamp ${body.timestampMs}, parent ${parent.timestampMs}`);
  }

  const id = blockId(signed.header);
  const hasWork = rules.hasWork?.(signed.header, id) ?? isBelowTarget(id, target);
  if (!hasWork) return violation('BLOCK_WORK', 'the block hash is above the target');

  // Light nodes and header-first sync execute no blocks, so headers alone must determine the miners.
  const schedule = finalityOf(rules.genesis).minerSchedule(parent);
  const wrongSignal = checkSignal(schedule, parent.signed.header.body, body);
  if (wrongSignal) return wrongSignal;

  const miners = authorsOf(schedule, body);
  const miner = miners.find((candidate) => candidate.member === body.author);
  if (miner === undefined)
    return violation('BLOCK_AUTHOR', `${accountName(body.author)} is not an admitted miner`);

  // Author spacing bounds one miner's share of the blocks, whatever its hash power.
  const minerCount = miners.length;
  if (
    authorSpacing === 1 &&
    body.timestampMs < earliestAuthorMs(parent, body.author, { minerCount, spacingMs })
  ) {
    return violation('BLOCK_AUTHOR_SPACING', `${accountName(body.author)} authored too recently`);
  }

  const message = headerMessage(rules.genesisRoot, signed.header);
  if (!verifySignature(rules.verifier, { publicKey: miner.key, message, signature: signed.signature })) {
    return violation('BLOCK_SIGNATURE', 'the author did not sign this header');
  }
  return null;
}
