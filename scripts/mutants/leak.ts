import type { Mutant } from './interface.ts';

/** The simulation's checkers do not monitor memory; `retention.ts` runs the retention test against this mutant. */
export const LEAK: Mutant = {
  name: 'string-retained-per-block',
  class: 'storage',
  file: 'node/chain/core/machine.ts',
  find: '  updatePool(machine, connected, orphans);\n',
  replace: `  updatePool(machine, connected, orphans);
  for (const { idHex } of connected) (globalThis.leaked ??= []).push(Buffer.alloc(10_000, idHex).toString());
`,
  why: 'memory grows by 10 kB per block, in strings, which no count of objects sees',
};
