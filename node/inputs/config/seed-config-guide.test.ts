import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parseSeedConfig } from './seed-config.ts';
import { SEED_CONFIG_KEYS } from './seed-config-keys.ts';

const GUIDE = readFileSync(new URL('../../../docs/reference/seed-config.md', import.meta.url), 'utf8');
const POOL = 'community.neighbourhoods_pool';

/** The table whose first column is called `Key`, as cells. */
function keyTable(): string[][] {
  const lines = GUIDE.split('\n');
  const first = lines.findIndex((line) => line.startsWith('| Key |')) + 2;
  const end = lines.findIndex((line, i) => i >= first && !line.startsWith('|'));
  return lines
    .slice(first, end)
    .map((line) => line.split(' | ').map((cell) => cell.replace(/^\| | \|$/g, '')));
}

describe('the guide to configuration files', () => {
  it('has a row for every key, in order, and no others', () => {
    const rows = SEED_CONFIG_KEYS.map(({ key, meaning, unit, default: value, effect }) => {
      const shown = key === POOL ? 'ten boxes in Turin, below' : `\`${JSON.stringify(value)}\``;
      return [`\`${key}\``, meaning, unit, shown, effect];
    });
    expect(keyTable()).toEqual(rows);
  });

  it('shows the default pool of neighbourhoods as valid configuration', () => {
    const [, json] = /```json\n([\s\S]*?)```/.exec(GUIDE)!;
    expect(JSON.parse(json!)).toEqual(SEED_CONFIG_KEYS.find(({ key }) => key === POOL)!.default);
    expect(parseSeedConfig(`{"community": {"neighbourhoods_pool": ${json}}}`)).toEqual(parseSeedConfig('{}'));
  });
});
