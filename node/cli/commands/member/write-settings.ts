import { hasComments, readJsonText } from '../../../inputs/config/json-text.ts';
import { readText, writeText } from '../../document-files.ts';
import { printWarning } from '../../output.ts';

/** Replaces sections of `node.json`; undefined removes one. Comments survive only in a copy. Throws FILE_*. */
export function writeSettings(path: string, sections: Record<string, unknown>): void {
  const text = readText(path);
  const settings = { ...(readJsonText(text).value as object), ...sections };
  const copy = hasComments(text) ? `${path}.commented` : null;

  // The settings may hold passwords.
  if (copy !== null) writeText(copy, text, { mode: 0o600 });
  writeText(path, `${JSON.stringify(settings, null, 2)}\n`);

  if (copy !== null)
    printWarning(`${path} was rewritten without its comments; the earlier text is in ${copy}`);
}
