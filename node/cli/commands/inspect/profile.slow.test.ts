import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, it, vi } from 'vitest';
import yargs from 'yargs';
import expected from '../../../inputs/meter-exports/testing/fixtures/expected.json' with { type: 'json' };
import { inspectCommand } from './command.ts';

afterEach(() => void vi.restoreAllMocks());

async function inspect(...args: string[]): Promise<string> {
  const out = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  await inspectCommand(yargs(['inspect', 'profile', ...args]).fail(false)).parseAsync();
  return out.mock.calls.map(([text]) => text).join('');
}

describe('wattmesh inspect profile', () => {
  it.each(Object.entries(expected))('gives the expected result for %s', async (name, result) => {
    const path = fileURLToPath(
      new URL(`../../../inputs/meter-exports/testing/fixtures/${name}`, import.meta.url),
    );
    const read = inspect(path, '--time-zone', result.timeZone, '--json');
    if ('refuse' in result) return expect(read).rejects.toThrow(new RegExp(`: .*${result.refuse}`));
    const summary = JSON.parse(await read);
    expect({ ...summary, timeZone: result.timeZone, meterCount: summary.meters.length }).toMatchObject(
      result,
    );
  });
});
