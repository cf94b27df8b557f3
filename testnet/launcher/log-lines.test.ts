import { appendFileSync, mkdtempSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createLineReader, formatLogLine, matchesFilter, parseLogLine, readLogTail } from './log-lines.ts';

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'wattmesh-logs-'));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

describe('a log line', () => {
  it('is parsed from JSON with its level, time and fields', () => {
    const line = parseLogLine('n03', '{"level":40,"time":1000,"msg":"late","pid":7,"height":12}');
    expect(line).toEqual({
      node: 'n03',
      timeMs: 1000,
      level: 'warn',
      message: 'late',
      fields: { height: 12 },
    });
    const iso = parseLogLine('n03', '{"level":"error","time":"1970-01-01T00:00:02.000Z","msg":"x"}');
    expect(iso).toMatchObject({ level: 'error', timeMs: 2000 });
  });

  it('that is not a JSON object becomes an error with its text', () => {
    for (const text of ['Segmentation fault', '[1]', 'null', '"x"']) {
      expect(parseLogLine('n01', text)).toMatchObject({ level: 'error', message: text, timeMs: 0 });
    }
  });

  it('is readable', () => {
    const text = formatLogLine(
      parseLogLine(
        'n03',
        '{"level":50,"time":1000,"msg":"no luck","peer":"12D3","why":"two words","err":{"code":"E","message":"boom"}}',
      ),
    );
    expect(text).toMatch(/^00:00:01\.000 UTC n03 ERROR no luck peer=12D3 why="two words" err="E: boom"$/);
  });

  it('is filtered by minimum level and displayed text', () => {
    const line = parseLogLine('n03', '{"level":40,"time":1000,"msg":"reorganised","depth":2}');
    expect(matchesFilter(line, { level: 'warn', grep: null })).toBe(true);
    expect(matchesFilter(line, { level: 'error', grep: null })).toBe(false);
    expect(matchesFilter(line, { level: 'trace', grep: /depth=2/ })).toBe(true);
    expect(matchesFilter(line, { level: 'trace', grep: /depth=3/ })).toBe(false);
  });
});

describe('a growing file', () => {
  it('is read from the previous position, in whole lines', () => {
    const path = join(dir, 'log');
    const reader = createLineReader(path);
    expect(reader.read()).toEqual([]);
    writeFileSync(path, 'one\ntw');
    expect(reader.read()).toEqual(['one']);
    appendFileSync(path, 'o\nthrée\n');
    expect(reader.read()).toEqual(['two', 'thrée']);
    expect(reader.read()).toEqual([]);
    truncateSync(path);
    appendFileSync(path, 'new\n');
    expect(reader.read()).toEqual(['new']);
  });

  it('is not taken for empty when it cannot be opened', () => {
    const path = join(dir, 'loop');
    symlinkSync(path, path);
    expect(() => createLineReader(path).read()).toThrow('ELOOP');
  });

  it('may be longer than one chunk', () => {
    const path = join(dir, 'log');
    const lines = Array.from({ length: 20_000 }, (_, i) => `line ${i}`);
    writeFileSync(path, `${lines.join('\n')}\n`);
    expect(createLineReader(path).read()).toEqual(lines);
    const tail = createLineReader(path, 1000).read();
    expect(tail.at(-1)).toBe('line 19999');
    expect(lines.slice(-tail.length)).toEqual(tail);
  });

  it('shows its tail before the raw output of the process', () => {
    const [log, output] = [join(dir, 'node.log'), join(dir, 'output.log')];
    writeFileSync(log, Array.from({ length: 5 }, (_, i) => `{"level":30,"time":1,"msg":"m${i}"}\n`).join(''));
    writeFileSync(output, 'boom\n');
    const tail = readLogTail('n01', [log, output, join(dir, 'none')], 3);
    expect(tail).toHaveLength(3);
    expect(tail[0]).toContain('m3');
    expect(tail[2]).toContain('boom');
  });
});

it.each([
  ['n03: waiting for the chain to start', 'info'],
  ['p-0001: the connection to the broker failed', 'warn'],
  ['TypeError: waiting is not a function', 'error'],
])('gives the plain line "%s" the level %s', (text, level) => {
  expect(parseLogLine('n03', text).level).toBe(level);
});
