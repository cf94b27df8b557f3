/** Follows one tutorial as a reader would, in a temporary folder that stands in for the checkout. */
import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { openGuideShell, pathWithWattmesh } from '../../testnet/operations/testing/guide-shell.ts';
import { BUILT_COMMAND } from '../../testnet/testing/daemon.ts';
import { keepLogs } from '../../testnet/testing/logs.ts';
import { matchOutput, readSteps, type Span, type Step } from './page.ts';
import { takePicture } from './pictures.ts';

export const DOCS = new URL('../../docs/', import.meta.url);

/** Only ends a wait that will never succeed. */
const PATIENCE_MS = 300_000;
const POLL_MS = 5000;

type RunStep = Extract<Step, { kind: 'run' }>;
export type Shell = ReturnType<typeof openShell>;

export function openShell(page: URL, name: string) {
  const home = realpathSync(mkdtempSync(join(tmpdir(), `wattmesh-${name}-`)));
  const dir = join(home, 'wattmesh');
  mkdirSync(join(dir, 'node_modules'), { recursive: true });
  symlinkSync(fileURLToPath(DOCS), join(dir, 'docs'));
  symlinkSync(fileURLToPath(new URL('..', DOCS)), join(dir, 'node_modules/wattmesh'));
  symlinkSync(join(home, 'bin'), join(dir, 'node_modules/.bin'));

  const env = {
    PATH: pathWithWattmesh(home),
    XDG_STATE_HOME: join(home, '.local/state'),
    XDG_DATA_HOME: join(home, '.local/share'),
    WATTMESH_NO_DISK_WARNING: '1',
    npm_config_offline: 'true',
    npm_config_update_notifier: 'false',
  };
  const shell = openGuideShell(page, dir, env);

  let count = 0;
  const run = async (script: string) =>
    (await shell.runScript(`step ${++count}`, script)).replaceAll(home, '~');
  return { home, dir, env, run, close: shell.close };
}

/** Returns the real lines for the shown ones. Throws if a command fails, or does not print what the page shows. */
async function runStep(shell: Shell, step: RunStep, update: boolean): Promise<string[]> {
  const { script, repeats, shown } = step;
  if (shown?.lines.length === 0 && !update) throw new Error(`no output is shown for:\n${script}`);

  // Until the wait is over, the command may also fail.
  const attempt = repeats ? `{\n${script}} || echo "exit code $?"\n` : script;
  const deadline = performance.now() + PATIENCE_MS;
  for (;;) {
    const output = await shell.run(attempt);
    const failure = repeats ? /^exit code \d+$/m.exec(output)?.[0] : undefined;
    const match = matchOutput(shown?.lines ?? [], output, !update && !shown?.varies);
    if ('lines' in match && failure === undefined) return match.lines;

    if (!repeats || performance.now() > deadline) {
      const problem = 'missing' in match ? `does not print "${match.missing}"` : `ends with ${failure}`;
      throw new Error(`${script}${problem}. Its output:\n${output}`);
    }
    await delay(POLL_MS);
  }
}

/** A testnet's nodes, and those of `start --detach`, outlive the shell. */
function stopDetached({ dir, env }: Shell): void {
  const folders = readdirSync(dir).filter((name) => existsSync(join(dir, name, 'node.json')));

  for (const words of [['testnet', 'down'], ...folders.map((name) => ['stop', '--data-dir', name])])
    spawnSync(process.execPath, [BUILT_COMMAND, ...words], { cwd: dir, env: { ...process.env, ...env } });
}

/** With `update`, rewrites the page's output and pictures instead of comparing figures. */
export async function followTutorial(name: string, update: boolean): Promise<void> {
  const page = new URL(`tutorials/${name}.md`, DOCS);
  let markdown = readFileSync(page, 'utf8');
  const steps = readSteps(markdown);
  const shell = openShell(page, name);
  const { home } = shell;

  const outputs: [Span, string[]][] = [];
  try {
    for (const step of steps) {
      if (step.kind === 'run') {
        const lines = await runStep(shell, step, update);
        if (step.shown) outputs.push([step.shown, lines]);
      } else if (update) {
        await takePicture(step.name, shell, fileURLToPath(new URL(`images/${step.name}`, DOCS)));
      }
    }
  } catch (cause) {
    await shell.close();
    stopDetached(shell);
    keepLogs(home, name);
    throw new Error(`${(cause as Error).message}\nThe tutorial's files are in ${home}`, { cause });
  }
  await shell.close();
  rmSync(home, { recursive: true });

  if (!update) return;
  for (const [{ start, end }, lines] of outputs.reverse())
    markdown = `${markdown.slice(0, start)}${lines.join('\n')}\n${markdown.slice(end)}`;
  writeFileSync(page, markdown);
}
