/** Checks or rewrites a set of figures: those that come from the same seeded runs. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { DOCS, openShell, type Shell } from '../follow.ts';
import { fillPassage } from './passage.ts';

/** The values for the `#`s of each passage. */
export type Passages<Result> = Record<string, (result: Result) => number[]>;

export interface FigureSet<Result = unknown> {
  /** Relative to docs/. */
  page: string;
  /** As the page quotes it. */
  command: string;
  measure(shell: Shell, command: string): Promise<Result>;
  passages: Passages<Result>;
  /** Headlines that the README takes from the same runs. */
  readme?: Passages<Result>;
}

/** Infers the result's type within the set, and hides it outside. */
export const defineFigures = <Result>(set: FigureSet<Result>) => set as FigureSet;

/** Returns the lines that differ from the result. With `update`, also rewrites them. */
function revisePage(page: URL, passages: Passages<unknown>, result: unknown, update: boolean): string[] {
  const shown = readFileSync(page, 'utf8');
  let measured = shown;
  for (const [passage, select] of Object.entries(passages))
    measured = fillPassage(measured, passage, select(result));

  if (update && measured !== shown) writeFileSync(page, measured);

  const lines = measured.split('\n');
  return shown
    .split('\n')
    .flatMap((line, i) =>
      line === lines[i] ? [] : [`${fileURLToPath(page)}:${i + 1}\n- ${line}\n+ ${lines[i]}\n`],
    );
}

export async function checkFigures(name: string, set: FigureSet, update: boolean): Promise<void> {
  const page = new URL(set.page, DOCS);
  const shell = openShell(page, name);
  const result = await set.measure(shell, set.command).finally(async () => {
    await shell.close();
    rmSync(shell.home, { recursive: true });
  });

  const changes = [
    ...revisePage(page, set.passages, result, update),
    ...revisePage(new URL('../README.md', DOCS), set.readme ?? {}, result, update),
  ].join('');
  if (changes !== '' && !update)
    throw new Error(`${changes}If the change is intended: npm run tutorials -- --update ${name}`);
  process.stdout.write(changes);
}
