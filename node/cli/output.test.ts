import { afterEach, expect, it, vi } from 'vitest';
import { colorsOf } from '../outputs/reports/terminal/colors.ts';
import { printJson, printLine, printNote } from './output.ts';

const TEXT = 'a\x1b[31m\x1b[1;8m\x1b]0;x\x07\r\x9b';
const SHOWN = String.raw`a\u001b[31m\u001b[1;8m\u001b]0;x\u0007\u000d\u009b`;

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

it('prints its own colours, and no control character of a text', () => {
  vi.stubEnv('FORCE_COLOR', '1');
  const [out, err] = [process.stdout, process.stderr].map((stream) =>
    vi.spyOn(stream, 'write').mockReturnValue(true),
  );

  printLine(colorsOf(process.stdout).green(TEXT));
  printNote(`${TEXT}\tü`);
  printJson(TEXT);

  const [[line], [json]] = out.mock.calls;
  expect([line, err.mock.calls[0][0]]).toEqual([`\x1b[32m${SHOWN}\x1b[39m\n`, `${SHOWN}\tü\n`]);
  expect([JSON.parse(json), json]).toEqual([TEXT, expect.stringMatching(/^[ -~]+\n$/)]);
});
