/** The manual's Markdown files, and their places in the site. Paths start at the repository's root. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('../..', import.meta.url));
export const SITE = join(ROOT, 'dist/site');
export const INDEX = 'docs/README.md';

/** A page that the index does not list stands below one of these. */
const PARENTS: [RegExp, string][] = [
  [/^docs\/adr\//, 'docs/adr/README.md'],
  [/^docs\/protocol\//, 'docs/protocol.md'],
  [/^docs\/reference\/rpc-/, 'docs/reference/rpc.md'],
  [/^(node|testnet)\//, 'docs/architecture.md'],
];

export interface Chapter {
  title: string;
  pages: string[];
}

export const readPage = (path: string): string => readFileSync(join(ROOT, path), 'utf8');

/** Every page except the index. */
export function listPages(): string[] {
  const inFolder = (folder: string) =>
    readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map(
      (name) => `${folder}/${name.replaceAll('\\', '/')}`,
    );

  const manual = inFolder('docs').filter((path) => path.endsWith('.md') && path !== INDEX);
  const code = ['node', 'testnet'].flatMap(inFolder).filter((path) => path.endsWith('/README.md'));
  return ['README.md', ...manual.sort(), ...code.sort()];
}

/** `docs/guides/meters.md` -> `guides/meters`, and `node/chain/README.md` -> `node/chain/readme`. */
export function toBaseName(path: string): string {
  return path.replace(/^docs\/|\.md$/g, '').toLowerCase();
}

export function findParent(path: string): string | undefined {
  return PARENTS.find(([pattern, parent]) => pattern.test(path) && parent !== path)?.[1];
}

/** The index's headings and bold lines, each with the pages that are first linked below it. */
export function listChapters(pages: readonly string[]): Chapter[] {
  const unlisted = new Set(pages.filter((path) => findParent(path) === undefined));
  const chapters: Chapter[] = [];

  const parts = readPage(INDEX).matchAll(/^## (.+)$|^\*\*([^*]+)\*\*$|\]\(([^)#]+\.md)/gm);
  for (const [, heading, boldLine, link] of parts) {
    if (link === undefined) {
      chapters.push({ title: heading ?? boldLine!, pages: [] });
      continue;
    }

    const path = posix.join('docs', link);
    if (chapters.length > 0 && unlisted.delete(path)) chapters.at(-1)!.pages.push(path);
  }

  return [...chapters, { title: 'Other pages', pages: [...unlisted] }].filter(
    ({ pages }) => pages.length > 0,
  );
}

/** Splits a page at its headings. The first section has the page's title. */
export function splitSections(markdown: string): { heading: string; text: string }[] {
  const sections: { heading: string; text: string }[] = [];
  let isCode = false;

  for (const line of markdown.split('\n')) {
    if (line.startsWith('```')) isCode = !isCode;
    const text = line.replaceAll(/\[([^\]]*)\]\([^)]*\)/g, '$1').replaceAll('`', '');
    const heading = isCode ? undefined : /^#+ (.+)/.exec(text)?.[1];

    if (heading !== undefined) sections.push({ heading, text: '' });
    else if (sections.length > 0) sections.at(-1)!.text += `${text}\n`;
  }
  return sections;
}
