import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { openForTest } from './folder.ts';
import { repairInPlace } from './level-damage.ts';

export async function makeTable(dir: string, records: number, compressed = false): Promise<Uint8Array> {
  const store = await openForTest(dir);
  for (let i = 0; i < records; i++) {
    const value = new Uint8Array(200 + 37 * i).fill(i);
    await store.write([{ type: 'put', key: Uint8Array.of(...new Uint8Array(16), i), value }], {
      sync: false,
    });
  }
  await store.close();
  if (compressed) await repairInPlace(join(dir, 'data'));
  else await (await openForTest(dir)).close();
  const name = (await readdir(join(dir, 'data'))).find((file) => file.endsWith('.ldb'));
  return new Uint8Array(await readFile(join(dir, 'data', name!)));
}
