/** Executes the `sh` blocks of a guide, section by section, in one Bash process. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import { BUILT_COMMAND } from '../../testing/daemon.ts';

function sectionsOf(markdown: string): { title: string; script: string }[] {
  return markdown.split(/^## /m).flatMap((section) => {
    const script = [...section.matchAll(/^```sh\n(.*?)^```$/gms)].map((match) => match[1]).join('');
    return script === '' ? [] : [{ title: section.split('\n', 1)[0]!, script }];
  });
}

/** Installs this checkout's built `wattmesh` under `dir`, and returns a PATH that has it. */
export function pathWithWattmesh(dir: string): string {
  const bin = join(dir, 'bin');
  mkdirSync(bin);
  writeFileSync(join(bin, 'wattmesh'), `#!/bin/sh\nexec "${process.execPath}" "${BUILT_COMMAND}" "$@"\n`, {
    mode: 0o755,
  });
  return `${bin}${delimiter}${process.env.PATH}`;
}

export function openGuideShell(guide: URL, dir: string, env: NodeJS.ProcessEnv) {
  const sections = sectionsOf(readFileSync(guide, 'utf8'));
  const shell = spawn('bash', ['-euo', 'pipefail'], {
    cwd: dir,
    env: { ...process.env, NO_COLOR: '1', ...env },
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const exited = once(shell, 'exit');
  const finished = createInterface(shell.stdout)[Symbol.asyncIterator]();
  // Also runs when the test process dies, which closes the shell's input.
  shell.stdin.write(`trap 'set +e; for job in $(jobs -pr); do kill "$job"; done; wait' EXIT\n`);

  /** Returns the script's output. Throws if a command fails. */
  const runScript = async (title: string, script: string): Promise<string> => {
    const log = join(dir, `${title.replace(/\W+/g, '-')}.out`);
    shell.stdin.write(`{\n${script}} < /dev/null > "${log}" 2>&1\necho\n`);
    const { done } = await finished.next();
    const output = readFileSync(log, 'utf8');
    if (done) throw new Error(`a command of "${title}" failed:\n${output}`);
    return output;
  };
  return {
    runScript,
    remaining: () => sections.map(({ title }) => title),
    /** Runs the next section, which must have this title, and returns its output. Throws if a command fails. */
    async run(title: string): Promise<string> {
      const section = sections.shift();
      if (section?.title !== title)
        throw new Error(`the guide continues with "${section?.title}", not "${title}"`);
      return runScript(title, section.script);
    },
    /** Stops the shell and its background jobs. */
    async close(): Promise<void> {
      shell.kill();
      await exited;
    },
  };
}
