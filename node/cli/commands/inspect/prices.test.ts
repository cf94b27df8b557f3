import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, it, vi } from 'vitest';
import yargs from 'yargs';
import expected from '../../../inputs/feeds/wholesale/testing/fixtures/expected.json' with { type: 'json' };
import { tempFiles } from '../../../inputs/tables/testing/temp-files.ts';
import { inspectCommand } from './command.ts';

const fileWith = tempFiles();
const fixture = (name: string) =>
  fileURLToPath(new URL(`../../../inputs/feeds/wholesale/testing/fixtures/${name}`, import.meta.url));
afterEach(() => void vi.restoreAllMocks());

async function inspect(...args: string[]): Promise<string> {
  const out = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  await inspectCommand(yargs(['inspect', 'prices', ...args]).fail(false)).parseAsync();
  return out.mock.calls.map(([text]) => text).join('');
}

describe('wattmesh inspect prices', () => {
  it.each(Object.entries(expected))('gives the expected result for %s', async (name, result) => {
    const output = inspect(fixture(name), '--json');
    if ('refuse' in result) {
      await expect(output).rejects.toMatchObject({
        code: 'PRICE_FILE_FORMAT',
        message: expect.stringContaining(result.refuse),
      });
    } else expect(JSON.parse(await output)).toMatchObject(result);
  });

  it('names the format, unit, time zone and gaps', async () => {
    const text = await inspect(fixture('entsoe-site-old.csv'));
    expect(text).toMatch(/format +ENTSO-E export \(CSV, utf-8, comma-separated\)/);
    expect(text).toMatch(/unit +EUR\/MWh\ntime zone +Europe\/Brussels/);
    expect(text).toMatch(/gaps +1\n +2023-03-26T22:00:00Z to 2023-10-28T22:00:00Z/);
  });

  it('passes the options to the reader', async () => {
    const path = fileWith('time;area;a;b\n01/02/2025 00:00;FI;1;1.234\n01/02/2025 00:00;EE;3;4');
    const options =
      '--zone FI --price-column b --price-unit ct/kWh --time-zone Europe/Helsinki --price-date-order mdy --price-decimal-mark comma';
    const { first } = JSON.parse(await inspect(path, '--json', ...options.split(' ')));
    expect(first).toEqual({ start: '2025-01-01T22:00:00Z', eurPerMwh: 12_340 });
  });
});
