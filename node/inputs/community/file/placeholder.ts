/** The tariff that `community init` writes when it is given no prices. */
import { readFileSync } from 'node:fs';
import type { CommunitySource } from './read.ts';

export const PLACEHOLDER_TARIFF = { buyPerKwh: 0.3, feedInPerKwh: 0.08 };
/** Files written by earlier releases have the same words. */
export const PLACEHOLDER_COMMENT = '// PLACEHOLDER: enter what members pay their supplier';

/** Whether both the prices and their comment are untouched; the prices alone may be real. */
export function hasPlaceholderTariff({ path, file: { tariff } }: CommunitySource): boolean {
  return (
    tariff.buyPerKwh === PLACEHOLDER_TARIFF.buyPerKwh &&
    tariff.feedInPerKwh === PLACEHOLDER_TARIFF.feedInPerKwh &&
    readFileSync(path, 'utf8').includes(PLACEHOLDER_COMMENT)
  );
}
