/** Ties a home's recorded decisions to trades. A trade gets its id when its step clears, so the chain supplies it. */

import type { RecordedTalk } from './decision-record.ts';

export interface NegotiatedTrade {
  id: string;
  seller: string;
  buyer: string;
  energyWh: number;
  priceMicroEurPerKwh: number;
}

const isSignature = ({ kind }: RecordedTalk): boolean => kind === 'accept' || kind === 'contract';

/**
 * Adds `tradeId` to every decision of a dialogue that became a trade, and to the note of its inclusion.
 *
 * `talks` and `trades` are of the same step. Trades with equal terms are assigned in order.
 */
export function addTradeIds(
  home: string,
  talks: readonly RecordedTalk[],
  trades: readonly NegotiatedTrade[],
): RecordedTalk[] {
  const ids = new Map<RecordedTalk, string>();

  // A dialogue that got an answer ended in a rejection, even if this home had signed.
  const rejected = new Set(talks.flatMap(({ kind, dialogue }) => (kind === 'answer' ? [dialogue] : [])));

  for (const { id, seller, buyer, energyWh, priceMicroEurPerKwh } of trades) {
    if (seller !== home && buyer !== home) continue;

    const partner = seller === home ? buyer : seller;
    const candidates = talks.filter(
      (talk) =>
        !ids.has(talk) &&
        talk.partner === partner &&
        talk.energyWh === energyWh &&
        talk.priceMicroEurPerKwh === priceMicroEurPerKwh,
    );

    const signed = candidates.find((talk) => isSignature(talk) && !rejected.has(talk.dialogue));
    const included = candidates.find(({ kind }) => kind === 'included');
    for (const talk of talks) {
      const isOfDialogue = talk.dialogue !== undefined && talk.dialogue === signed?.dialogue;
      if (isOfDialogue || talk === included) ids.set(talk, id);
    }
  }

  return talks.map((talk) => (ids.has(talk) ? { ...talk, tradeId: ids.get(talk) } : talk));
}
