/** Executes the stored blocks again when a core starts. */

import { type Violation, violation } from '../market/violation.ts';
import { blockId } from '../protocol/codec.ts';
import type { Block, SignedHeader } from '../protocol/types.ts';
import { isKnownVersion } from '../protocol/versions.ts';
import type { Chain } from './chain.ts';

/** A stored block breaks a rule of this build, so another build has written it. The host chooses another branch. */
export class InvalidStoredBlock extends Error {
  readonly idHex: string;
  readonly height: number;
  readonly violation: Violation;

  constructor({ header }: SignedHeader, broken: Violation) {
    super(`stored block ${header.body.height} is invalid: ${broken.message}`);
    this.idHex = blockId(header).toHex();
    this.height = header.body.height;
    this.violation = broken;
  }
}

/** Adds stored blocks to the tree and executes them. Throws `InvalidStoredBlock` for the first that breaks a rule. */
export function replayBlocks(chain: Chain, blocks: readonly Block[]): void {
  const unlinked = linkBlocks(chain, blocks);

  // Stored blocks were executed before they were written, so their signatures are already verified.
  const [invalid] = chain.advance(() => true).invalid;
  if (invalid !== undefined) throw new InvalidStoredBlock(invalid.node.signed, invalid.violation);
  if (unlinked !== null) throw unlinked;
}

/** Adds blocks up to the first that fails a check before execution, and returns that failure. */
function linkBlocks(chain: Chain, blocks: readonly Block[]): InvalidStoredBlock | null {
  for (const block of blocks) {
    const broken = linkBlock(chain, block);
    if (broken !== null) return new InvalidStoredBlock(block.signedHeader, broken);
  }
  return null;
}

function linkBlock(chain: Chain, block: Block): Violation | null {
  // The tree would excuse the next version as an upgrade that is still to be executed.
  const { version } = block.signedHeader.header.body;
  if (!isKnownVersion(version)) return violation('BLOCK_VERSION', `unsupported version ${version}`);

  chain.checkpoints.restore(block.signedHeader);
  const added = chain.addHeader(block.signedHeader, Number.MAX_SAFE_INTEGER);
  if (added.outcome === 'invalid') return added.violation;
  if (added.outcome !== 'added') throw new Error(`a stored block does not link: ${added.outcome}`);

  return chain.addBody(added.node, block);
}
