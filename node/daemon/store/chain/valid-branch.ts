/** Starts a core on the best stored branch that this build accepts (docs/adr/0061-when-builds-disagree.md). */

import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import type { Core } from '../../../chain/core/node.ts';
import { InvalidStoredBlock } from '../../../chain/core/replay.ts';
import type { Violation } from '../../../chain/market/violation.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';
import { assert, WattmeshError } from '../../../platform/util/errors.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import type { LoadedChain } from './load-chain.ts';

/** A stored block that breaks a rule of this build. It stays on disk with its descendants. */
export interface IgnoredBlock {
  readonly node: HeaderNode;
  readonly violation: Violation;
}

interface Starter {
  /** Loads the best branch without these blocks, given by id, and their descendants. */
  load(ignoredIds: ReadonlySet<string>): Promise<LoadedChain>;
  /** Throws `InvalidStoredBlock`. */
  create(loaded: LoadedChain): Core;
  /** For the remedy of an error. */
  dataDir?: string | undefined;
}

const SOLE_MINER_REMEDY =
  'start the node with the build that mined this block; or start a new chain in another folder, because the only miner cannot sign a second block on one parent';

/** Writes nothing. Throws STORED_FINAL_BLOCK_INVALID and SOLE_MINER_BLOCK_INVALID. */
export async function startOnValidBranch(
  starter: Starter,
): Promise<{ loaded: LoadedChain; core: Core; ignored: IgnoredBlock[] }> {
  const violations = new Map<string, Violation>();

  for (;;) {
    const loaded = await starter.load(new Set(violations.keys()));
    try {
      const core = starter.create(loaded);
      const ignored = loaded.ignored.map((node) => ({ node, violation: violations.get(node.idHex)! }));
      requireNextAuthor(core, loaded, ignored);
      return { loaded, core, ignored };
    } catch (error) {
      if (!(error instanceof InvalidStoredBlock)) throw error;
      assert(!violations.has(error.idHex), 'an ignored block is not loaded again');

      // A node never leaves its final block: this build may be the faulty one.
      if (error.height <= loaded.stored!.finalHeight) throw explainFinalBlock(error, loaded, starter.dataDir);
      violations.set(error.idHex, error.violation);
    }
  }
}

const describeRule = ({ code, message }: Violation): string => `${code} (${message})`;

function explainFinalBlock(
  { height, idHex, violation }: InvalidStoredBlock,
  { minerCount, ownBlocks }: LoadedChain,
  dataDir: string | undefined,
): WattmeshError {
  const folder = dataDir === undefined ? '' : ` --data-dir ${shellWord(dataDir)}`;
  const resync = `start the node with the build that wrote this folder; or, if the other nodes accept this build's rules, download the chain again at the next start: wattmesh data resync${folder}`;

  return new WattmeshError({
    code: 'STORED_FINAL_BLOCK_INVALID',
    message: `stored block ${height} is final, but breaks a rule of this build: ${describeRule(violation)}`,
    remedy: minerCount === 1 && ownBlocks.length > 0 ? SOLE_MINER_REMEDY : resync,
    details: { height, hash: idHex, rule: violation.code },
  });
}

/** A miner signs one block on a parent, so the only miner cannot replace its own invalid block. */
function requireNextAuthor(core: Core, { ownBlocks }: LoadedChain, ignored: readonly IgnoredBlock[]): void {
  const tip = core.chain.tip();
  const next = ignored.find(({ node }) => node.parent!.idHex === tip.idHex);
  if (next === undefined || core.chain.miners(tip).length > 1) return;
  if (!ownBlocks.some(({ parent }) => equalBytes(parent, tip.id))) return;

  const { height, idHex } = next.node;
  throw new WattmeshError({
    code: 'SOLE_MINER_BLOCK_INVALID',
    message: `stored block ${height}, which this node mined, breaks a rule of this build: ${describeRule(next.violation)}`,
    remedy: SOLE_MINER_REMEDY,
    details: { height, hash: idHex, rule: next.violation.code },
  });
}
