/** Completes the start of an id, which is all that pages and commands print, to the evidence of a sanction. */
import { ID_DIGITS, parseHeight, parseIdPrefix } from '../../../../daemon/rpc/block-names.ts';
import { describeFailure } from '../../app/parts.tsx';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';

const text = messages.regulator.evidenceProblems;

/** It has neither while the node searches. */
export interface Evidence {
  readonly id?: string;
  readonly problem?: string;
}

/** A block's height names that block. Any whole id is taken as it is, because it may be the hash of a document. */
export function useEvidence(typed: string): Evidence {
  const query = typed.trim();
  const digits = parseIdPrefix(query);
  const isWhole = digits?.length === ID_DIGITS;
  const isSearchable = digits !== null || typeof parseHeight(query) === 'number';
  const search = useRpc('chain_search', { query }, { enabled: isSearchable && !isWhole });

  if (!isSearchable) return { problem: text.malformed };
  if (isWhole) return /[^0]/.test(digits) ? { id: digits } : { problem: text.malformed };
  if (search.error !== null && search.data === undefined) return { problem: describeFailure(search.error) };
  if (search.data === undefined || search.isPlaceholderData) return {};

  const { items, more } = search.data;
  if (items.length > 1 || more) return { problem: text.several };
  return items[0] === undefined ? { problem: text.unknown } : { id: items[0].id };
}
