/** esbuild plug-ins for the programs whose compiled code is cached, and the entry files that the build writes. */

const importFile = {
  name: 'import-file',
  setup: (build) =>
    build.onResolve({ filter: /\/import-file\.ts$/ }, () => ({
      path: './import-file.cjs',
      external: true,
    })),
};

export const CACHED_PLUGINS = [importFile];

/** The command line as a program of its own, for processes that start others without a checkout around them. */
export const CLI_BOOT = `import { main } from './wattmesh.mjs';
await main(process.argv.slice(2));
`;
/** Built together, so that they share one WattmeshError. */
export const LIBRARY_ENTRIES = {
  'library-main': 'node/library/index.ts',
  'testnet-main': 'testnet/kit/index.ts',
};
export const LIBRARY = "export * from './library-main.mjs';\n";
export const TESTNET = "export * from './testnet-main.mjs';\n";
/** Stands in for the library in a checkout, and builds it on first use. It is synchronous, so that `require` works. */
export const LIBRARY_ON_DEMAND = `import { execFileSync } from 'node:child_process';
import { createRequire } from 'node:module';
const require = createRequire(import.meta.url);
execFileSync(process.execPath, [require.resolve('../scripts/build.mjs'), '--package']);
export const { WattmeshError, createClient, plan, simulate, verifyProof } = require('./library-main.mjs');
`;
export const TESTNET_ON_DEMAND = `import './library.mjs';
export const startTestnet = async (options) => (await import('./testnet-main.mjs')).startTestnet(options);
`;
