import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';

const DIGITS = 8;

/**
 * Tells two builds of one version apart: the first digits of the SHA-256 of the daemon's bundle. It is taken at the
 * start, because a later build replaces that file. Undefined in any other program, and when run from source.
 */
export const BUILD_ID: string | undefined = import.meta.url.endsWith('/node-main.cjs')
  ? hash('sha256', readFileSync(new URL(import.meta.url))).slice(0, DIGITS)
  : undefined;
