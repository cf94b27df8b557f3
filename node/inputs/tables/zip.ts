/** Unpacks entries of a zip archive within a size budget. */
import { type UnzipFileFilter, type Unzipped, unzipSync } from 'fflate';
import { MIB } from '../../platform/files/read-file.ts';
import { TableError, tooLarge } from './table.ts';

export interface Zip {
  readonly names: readonly string[];
  /** `sizeRemedy` is for an entry that exceeds the budget. */
  read(name: string, sizeRemedy?: string): Buffer;
}

const MAX_ENTRIES = 10_000;

export const damagedArchive = (reason: string): TableError =>
  new TableError(
    0,
    `this is a damaged workbook or zip archive: ${reason}`,
    'download it again, or save the table again from its spreadsheet program',
  );

function unzip(bytes: Uint8Array, filter: UnzipFileFilter): Unzipped {
  try {
    return unzipSync(bytes, { filter });
  } catch (cause) {
    throw cause instanceof TableError ? cause : damagedArchive((cause as Error).message);
  }
}

/** All reads together may unpack `maxMib`. Declared sizes are checked first, and fflate never writes beyond them. */
export function openZip(bytes: Uint8Array, maxMib: number): Zip {
  const names: string[] = [];
  unzip(bytes, ({ name }) => {
    if (names.push(name) > MAX_ENTRIES)
      throw tooLarge(`${MAX_ENTRIES} zip entries`, 'unpack it, and give the files that you need');
    return false;
  });
  let unpacked = 0;
  return {
    names,
    read(name, sizeRemedy) {
      const content = unzip(bytes, (entry) => {
        if (entry.name !== name) return false;
        unpacked += Math.max(entry.size, entry.originalSize);
        if (unpacked > maxMib * MIB) throw tooLarge(`${maxMib} MiB unpacked`, sizeRemedy);
        return true;
      })[name];
      if (!(content instanceof Uint8Array)) throw damagedArchive(`${name} is missing`);
      return Buffer.from(content.buffer, content.byteOffset, content.length);
    },
  };
}
