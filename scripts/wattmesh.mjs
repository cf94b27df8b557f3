#!/usr/bin/env node
/**
 * The `wattmesh` command. In a checkout it first builds the bundles when a source is newer, or with WATTMESH_SOURCE=1
 * runs the sources themselves.
 *
 * Usage: node scripts/wattmesh.mjs COMMAND [OPTIONS]   (npx wattmesh --help)
 */
import { existsSync } from 'node:fs';

if (Number.parseInt(process.versions.node, 10) < 26) {
  process.stderr.write(
    `error: wattmesh needs Node.js 26 or newer, this is ${process.versions.node} (NODE_TOO_OLD)\nInstall it: https://nodejs.org\n`,
  );
  process.exitCode = 1;
} else {
  await run();
}

async function run() {
  const isCheckout = existsSync(new URL('../node/cli/main.ts', import.meta.url));
  const runsSource = isCheckout && Boolean(process.env.WATTMESH_SOURCE);
  if (isCheckout) {
    try {
      const { ensureBuilt, prepareSourceRun } = await import('./build.mjs');
      await (runsSource ? prepareSourceRun : ensureBuilt)({
        complete: Boolean(process.env.WATTMESH_DEBUG),
        onBuild: () => process.stderr.write('building dist/ ...\n'),
      });
    } catch (error) {
      const why = error.errors?.[0]?.text ?? error.message;
      process.stderr.write(`error: the build failed: ${why} (BUILD_FAILED)\nRun: npm run build\n`);
      process.exitCode = 1;
      return;
    }
  }
  const { main } = await import(runsSource ? '../dist/source/wattmesh.mjs' : '../dist/wattmesh.mjs');
  await main(process.argv.slice(2));
}
