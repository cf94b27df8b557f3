/** Checks the links of the built site, including those of its navigation and search. Links to other sites are not tried. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { inflateSync } from 'node:zlib';

/** TypeDoc stores these as deflated JSON in a script. */
const LINK_DATA = ['assets/navigation.js', 'assets/search.js'];

const findAll = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map((match) => match[1]!);

/** Returns each dead link as `PAGE -> TARGET`. */
export function findDeadLinks(site: string): string[] {
  const read = (path: string) => readFileSync(join(site, path), 'utf8');
  const files = readdirSync(site, { recursive: true, encoding: 'utf8' })
    .filter((name) => statSync(join(site, name)).isFile())
    .map((name) => name.replaceAll('\\', '/'));
  const pages = new Map(files.filter((path) => path.endsWith('.html')).map((path) => [path, read(path)]));

  const targets = new Set(files);
  for (const [page, html] of pages) {
    for (const id of findAll(html, /<\w[^<>]* id="([^"]+)"/g)) targets.add(`${page}#${id}`);
  }

  const inPages = [...pages].flatMap(([page, html]) =>
    findAll(html, /<(?:a|img|link|script)\b[^<>]* (?:href|src)="([^"]*)"/g)
      .filter((link) => !/^[a-z]+:/.test(link) && !['', '#'].includes(link))
      .map((link) => ({
        page,
        target: link.startsWith('#') ? page + link : posix.join(posix.dirname(page), link),
      })),
  );
  const inData = LINK_DATA.flatMap((page) => {
    const json = inflateSync(Buffer.from(read(page).split('"')[1]!, 'base64')).toString();
    return findAll(json, /"(?:path|url)":"([^"]+)"/g).map((target) => ({ page, target }));
  });

  return [...inPages, ...inData]
    .filter(({ target }) => !targets.has(decodeURI(target)))
    .map(({ page, target }) => `${page} -> ${target}`);
}
