import { afterEach, describe, expect, it, vi } from 'vitest';
import yargs from 'yargs';
import { table } from '../../../inputs/meter-exports/testing/export-variants.ts';
import { tempFiles } from '../../../inputs/tables/testing/temp-files.ts';
import { inspectCommand } from './command.ts';

const fileWith = tempFiles();
afterEach(() => void vi.restoreAllMocks());

async function inspect(...args: string[]): Promise<string> {
  const out = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  await inspectCommand(yargs(['inspect', 'profile', ...args]).fail(false)).parseAsync();
  return out.mock.calls.map(([text]) => text).join('');
}

describe('wattmesh inspect profile', () => {
  it('shows how each column was read, and adds columns that are chosen', async () => {
    const file = fileWith(table('time,A kWh,B kWh,C kWh,Temp °C', ['1,2,4,9', '1,2,4,9']));
    const text = await inspect(
      file,
      '--time-zone',
      'UTC',
      '--import-column',
      'A kWh',
      '--import-column',
      'B kWh',
    );
    expect(text).toMatch(/import +6.000 kWh/);
    expect(text).toContain('"A kWh", "B kWh": import in kWh per interval (it was chosen)');
    expect(text).toContain('"C kWh": left out (other columns were chosen)');
    expect(text).toContain('"Temp °C": left out (its name says that it is weather)');
    expect(text).toContain('importColumn: ["A kWh","B kWh"]');
  });

  it('refuses a repeated option', async () => {
    await expect(inspect('a.csv', '--column', 'a', '--column', 'b')).rejects.toThrow('more than once');
  });

  it('applies the options, and reports gaps and the assumed direction', async () => {
    const text = await inspect(
      fileWith(table('time,value', [400, '', 100])),
      ...'--time-zone UTC --unit W --stamp end'.split(' '),
    );
    expect(text).toMatch(/import +0.500 kWh/);
    expect(text).toMatch(/gaps +1\n +import: 2025-01-15T00:00:00Z to 2025-01-15T01:00:00Z/);
    expect(text).toMatch(/names no direction.*\n.*A gap is filled/);
  });
});
