/**
 * Builds the manual and the API reference into dist/site/ with TypeDoc. Fails on a warning or a dead link.
 *
 * Usage: npm run site
 */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Application, TSConfigReader } from 'typedoc';
import { VERSION } from '../../node/platform/util/version.ts';
import { prepareApi } from './api.ts';
import { findDeadLinks } from './links.ts';
import { keepCodeInHeadings, loadManual } from './manual.ts';
import { INDEX, listPages, ROOT, SITE } from './pages.ts';
import { repairSearch } from './repair-search.ts';

/** TypeDoc reads these options as globs. */
const toGlob = (path: string) => path.replaceAll('\\', '/').replaceAll(/[*?()[\]{}]/g, '\\$&');

/** Returns whether TypeDoc had nothing to report. */
async function renderSite(scratch: string): Promise<boolean> {
  const { entryPoints, tsconfig } = prepareApi(scratch);
  const options = {
    name: `Wattmesh ${VERSION}`,
    entryPoints: entryPoints.map(toGlob),
    tsconfig,
    readme: join(ROOT, INDEX),
    projectDocuments: listPages().map((path) => toGlob(join(ROOT, path))),
    plugin: [createRequire(import.meta.url).resolve('typedoc-plugin-missing-exports'), loadManual],
    internalModule: 'Supporting types',
    excludeExternals: true,
    router: 'manual',
    theme: 'manual',
    customCss: join(ROOT, 'scripts/site/style.css'),
    customJs: join(ROOT, 'scripts/site/plain-search.js'),
    headings: { readme: false, document: false },
    groupOrder: ['Functions', 'Plug-ins', 'Classes', '*'],
    navigation: { includeGroups: false, includeFolders: false },
    visibilityFilters: {},
    sort: ['source-order' as const],
    highlightLanguages: [
      'bash',
      'console',
      'csv',
      'diff',
      'ini',
      'javascript',
      'json',
      'json5',
      'nginx',
      'python',
      'typescript',
      'yaml',
    ],
    ignoredHighlightLanguages: ['mermaid'],
    // As on GitHub, a file name such as `node.mjs` is no address.
    markdownItOptions: { html: true, linkify: false },
    markdownItLoader: keepCodeInHeadings,
    searchInComments: true,
    searchInDocuments: true,
    includeHierarchySummary: false,
    disableSources: true,
    hideGenerator: true,
    githubPages: false,
    logLevel: 'Warn' as const,
  };

  const app = await Application.bootstrapWithPlugins(options, [new TSConfigReader()]);
  const project = await app.convert();
  if (project === undefined) return false;

  await app.generateDocs(project, SITE);
  repairSearch(join(SITE, 'assets/main.js'));
  return !app.logger.hasErrors() && !app.logger.hasWarnings();
}

const scratch = mkdtempSync(join(tmpdir(), 'wattmesh-site-'));
const isClean = await renderSite(scratch).finally(() => rmSync(scratch, { recursive: true }));
const deadLinks = existsSync(SITE) ? findDeadLinks(SITE) : [];
for (const link of deadLinks) console.error(`dead link: ${link}`);

if (isClean && deadLinks.length === 0) {
  console.log(`built the site; open ${join(SITE, 'index.html')}`);
} else {
  console.error('error: the site has the faults above; correct them in the Markdown or the comments');
  process.exitCode = 1;
}
