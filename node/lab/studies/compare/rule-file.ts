/**
 * Loads a custom clearing rule: a module whose default export is `(book, terms) => ({ fills })`. The arguments and the
 * invariants of fills are documented in ../market/rule-check.ts and docs/examples/rule-pay-as-bid.mjs. The rule runs in
 * this process, with its privileges and without a timeout.
 */
import { basename, resolve } from 'node:path';
import type { AuctionTerms } from '../../../chain/market/clearing/auction.ts';
import type { Book } from '../../../chain/market/clearing/interface.ts';
import { importFile } from '../../../platform/files/import-file.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import type { FillRule } from '../market/replica.ts';
import { checkedRule } from '../market/rule-check.ts';

export interface RuleFile {
  /** The file name without its extension. */
  readonly name: string;
  readonly rule: FillRule;
}

function ruleFileError(path: string, why: string, cause?: unknown): WattmeshError {
  return new WattmeshError({
    code: 'RULE_FILE',
    message: `invalid clearing rule ${path}: ${why}`,
    remedy:
      'export a function (book, terms) => ({ fills }) as the default: docs/examples/rule-pay-as-bid.mjs',
    details: { path },
    cause,
  });
}

/** Throws RULE_FILE; the rule itself throws RULE_INVARIANT and RULE_FAILED. */
export async function loadRuleFile(path: string): Promise<RuleFile> {
  let loaded: { default?: unknown };
  try {
    loaded = (await importFile(resolve(path))) as { default?: unknown };
  } catch (cause) {
    throw ruleFileError(path, (cause as Error).message.split('\n')[0]!, cause);
  }
  if (typeof loaded.default !== 'function') throw ruleFileError(path, 'the default export is not a function');
  const name = basename(path).replace(/\.[cm]?[jt]s$/, '');
  return { name, rule: checkedRule(name, loaded.default as (book: Book, terms: AuctionTerms) => unknown) };
}
