/** Locates what scripts/build.mjs writes, whether the caller runs from a bundle or from source. */

const IS_SOURCE = import.meta.url.endsWith('.ts');

/** A file or folder of dist/, such as the dashboard. */
export function locateAsset(name: string): URL {
  return new URL(IS_SOURCE ? `../../../dist/${name}` : `./${name}`, import.meta.url);
}

/** The script of a thread or child process. A caller that runs from source gets one that does too. */
export function locateProgram(name: string): URL {
  return locateAsset(IS_SOURCE ? `source/${name}.mjs` : `${name}.mjs`);
}
