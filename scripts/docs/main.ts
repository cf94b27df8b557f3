/** Generates the reference pages in docs/reference from the code. */

import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { communityJsonSchema } from '../../node/inputs/community/file/schema.ts';
import { cliPage } from './cli.ts';
import { renderCommunityKeys } from './community.ts';
import { configPage } from './config.ts';
import { errorsPage } from './errors.ts';
import { figuresPage } from './figures.ts';
import { manPage } from './man.ts';
import { isWrittenPage } from './markdown.ts';
import { metricsPage } from './metrics.ts';
import { openRpcFile, rpcPages } from './rpc.ts';

/** Formats JSON with the project's formatter, so that the format check passes. */
function formatted(root: string, path: string, content: string): string {
  if (!path.endsWith('.json')) return content;
  const biome = join(root, 'node_modules', '@biomejs', 'biome', 'bin', 'biome');
  const args = [biome, 'format', `--stdin-file-path=${path}`];
  const maxBuffer = 64 * 1024 * 1024;
  return execFileSync(process.execPath, args, { cwd: root, input: content, encoding: 'utf8', maxBuffer });
}

/** Content of every generated page, by path relative to the repository root. */
export async function referencePages(root: string): Promise<Map<string, string>> {
  const pages: [string, string][] = [
    ...rpcPages(),
    ['docs/reference/openrpc.json', openRpcFile()],
    ['docs/reference/community.schema.json', `${JSON.stringify(communityJsonSchema(), null, 2)}\n`],
    ['docs/reference/community-keys.md', renderCommunityKeys()],
    ['docs/reference/errors.md', errorsPage()],
    ['docs/reference/metrics.md', metricsPage()],
    ['docs/reference/figures.md', figuresPage()],
    ['docs/reference/config.md', configPage()],
    ['docs/reference/cli.md', await cliPage()],
    ['docs/reference/wattmesh.1', await manPage()],
  ];
  return new Map(pages.map(([path, content]) => [path, formatted(root, path, content)]));
}

/** Lists generated pages that are missing or out of date. Pass `pages` to avoid generating them again. */
export async function stalePages(root: string, pages?: Map<string, string>): Promise<string[]> {
  const stale: string[] = [];
  const expected = pages ?? (await referencePages(root));
  for (const [path, content] of expected) {
    const file = join(root, path);
    if (!existsSync(file) || readFileSync(file, 'utf8') !== content) stale.push(path);
  }
  const folder = join(root, 'docs', 'reference');
  for (const name of readdirSync(folder)) {
    const path = relative(root, join(folder, name)).split(sep).join('/');
    if (!expected.has(path) && !isWrittenPage(path, readFileSync(join(root, path), 'utf8'))) stale.push(path);
  }
  return stale;
}
