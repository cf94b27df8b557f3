/** The core's synchronous, read-only port to main-chain headers that have left memory. */

import { WattmeshError } from '../../platform/util/errors.ts';
import type { HeaderNode, HeaderSource } from '../consensus/header-chain.ts';

export interface HeaderArchive extends HeaderSource {
  /** Headers from 1 up to `floor` are not stored. */
  readonly extent: { readonly floor: number };
  /** The highest archived header; the genesis while there is none. */
  top(): HeaderNode;
  /** Finds an archived header by its id. Throws like `at`. */
  find(idHex: string): HeaderNode | undefined;
}

/**
 * Runs a read of headers. Returns undefined if one is corrupt or not kept; the archive itself reports corruption for
 * repair.
 */
export function ifReadable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    const isUnreadable =
      error instanceof WattmeshError &&
      (error.code.startsWith('STORE_') || error.code === 'HISTORY_NOT_KEPT');
    if (isUnreadable) return undefined;
    throw error;
  }
}
