/** Resolves the text in the search field. */
import { parseHeight } from '../../../../daemon/rpc/block-names.ts';
import { ledgerHref } from '../../app/urls.ts';
import { call } from '../../rpc/client.ts';

const HASH = /^(?:0x)?([0-9a-f]{64})$/i;

/** URL for a block's height, tag or hash, a transaction or trade hash, or any name of a home. */
export async function find(text: string): Promise<string> {
  const given = text.trim();
  if (/^p-?\d+$/i.test(given)) return `/member?id=p-${given.replace(/\D/g, '').padStart(4, '0')}`;
  const height = parseHeight(given);
  if (height !== null) return ledgerHref('block', height);

  const hash = HASH.exec(given)?.[1]?.toLowerCase();
  const tries =
    hash === undefined
      ? [call('prosumer_get', { id: given }).then(({ id }) => `/member?id=${id}`)]
      : [
          call('chain_getBlock', { hash }).then(() => ledgerHref('block', hash)),
          call('tx_getTimeline', { id: hash }).then(() => ledgerHref('tx', hash)),
          call('chain_getProof', { tradeId: hash }).then(() => ledgerHref('trade', hash)),
        ];
  try {
    return await Promise.any(tries);
  } catch {
    return missing(given);
  }
}

function missing(text: string): string {
  return `/ledger?missing=${encodeURIComponent(text)}`;
}
