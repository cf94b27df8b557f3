/** For tests only: delays the start of some processes of a testnet. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Writes a preload into `folder` and returns the NODE_OPTIONS that delay each named node, or the meters. */
export function lateStart(folder: string, delaysMs: Record<string, number>): string {
  const path = join(folder, 'late-start.cjs');
  writeFileSync(
    path,
    `const names = process.argv.map((argument) => require('node:path').basename(argument));
for (const [name, ms] of Object.entries(${JSON.stringify(delaysMs)})) {
  if (names.includes(name)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}
`,
  );
  return `${process.env.NODE_OPTIONS ?? ''} --require ${JSON.stringify(path)}`.trim();
}
