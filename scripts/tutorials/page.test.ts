import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { matchOutput, readSteps } from './page.ts';

const fence = (info: string, text: string) => `\`\`\`${info}\n${text}\n\`\`\`\n`;

describe('readSteps', () => {
  it('attaches output to its command, with its place in the page', () => {
    const page = `${fence('sh repeat', 'date')}It prints:\n${fence('text varies', 'Monday')}![](../images/a.png)`;
    const [run, picture] = readSteps(page);
    expect(run).toMatchObject({
      script: 'date\n',
      repeats: true,
      shown: { lines: ['Monday'], varies: true },
    });
    expect(page.slice(run.shown.start, run.shown.end)).toBe('Monday\n');
    expect(picture).toEqual({ kind: 'picture', name: 'a.png' });
  });

  it.each([fence('bash', 'date'), fence('text', 'Monday')])(
    'refuses a block that would go unchecked',
    (page) => {
      expect(() => readSteps(page)).toThrow('neither a command');
    },
  );

  const folder = new URL('../../docs/tutorials/', import.meta.url);
  it.each(readdirSync(folder))('finds output and a picture in %s', (name) => {
    const steps = readSteps(readFileSync(new URL(name, folder), 'utf8'));
    expect(steps.some((step) => step.kind === 'picture')).toBe(true);
    expect(steps.some((step) => step.shown?.lines.length > 0)).toBe(true);
  });
});

describe('matchOutput', () => {
  const output = 'progress\nWon:  n02, n04\ndropped 1 block\n2031-00001  Bakery  8.63\n';

  it('needs the same figures when exact, apart from the year of an invoice', () => {
    expect(matchOutput(['2026-00001  Bakery  8.63'], output, true)).toHaveProperty('lines');
    expect(matchOutput(['2026-00001  Bakery  8.64'], output, true)).toHaveProperty('missing');
  });

  it('otherwise returns the real lines with the same words', () => {
    expect(matchOutput(['Won: n01', '...', 'dropped 16 blocks'], output, false)).toEqual({
      lines: ['Won:  n02, n04', '...', 'dropped 1 block'],
    });
  });

  it('misses other words, and lines out of order', () => {
    expect(matchOutput(['Lost: n01'], output, false)).toEqual({ missing: 'Lost: n01' });
    expect(matchOutput(['dropped 1 block', 'progress'], output, false)).toEqual({ missing: 'progress' });
  });
});
