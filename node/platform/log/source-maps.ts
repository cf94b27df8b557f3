/** Translates stack traces of the minified bundles on demand; `--enable-source-maps` would read every map at start-up. */
import { readFileSync } from 'node:fs';
import { SourceMap } from 'node:module';

const LOCATION = /(file:\/\/\S+\.[cm]js):(\d+):(\d+)/g;

/** Null if there is no usable map, as for a plug-in. A missing map must not hide the error being reported. */
function readMap(bundleUrl: string): SourceMap | null {
  try {
    return new SourceMap(JSON.parse(readFileSync(new URL(`${bundleUrl}.map`), 'utf8')));
  } catch {
    return null;
  }
}

/** Replaces bundle locations with source locations, and keeps the others. Slow: for fatal errors only. */
export function mapStack(stack: string): string {
  const maps = new Map<string, SourceMap | null>();
  return stack.replaceAll(LOCATION, (location, url: string, line: string, column: string) => {
    if (!maps.has(url)) maps.set(url, readMap(url));
    const entry = maps.get(url)?.findEntry(Number(line) - 1, Number(column) - 1);
    if (entry === undefined || !('originalSource' in entry)) return location;
    return `${entry.originalSource.replace(/^\.\.\//, '')}:${entry.originalLine + 1}:${entry.originalColumn + 1}`;
  });
}
