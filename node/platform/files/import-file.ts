import { pathToFileURL } from 'node:url';

/** Imports a module by its path. Cached code cannot call `import()`, so the build keeps this file out of such bundles. */
export function importFile(path: string): Promise<unknown> {
  return import(pathToFileURL(path).href);
}
