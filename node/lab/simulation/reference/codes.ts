/** The protocol's numeric codes, restated from docs/protocol.md so that the model shares none with the node. */

export const SIDE = { bid: 0, ask: 1 } as const;
export const STATUS = { active: 0, expelled: 1, left: 2 } as const;
export const CHANGE = { expulsion: 0, key: 1, appealed: 2, departure: 3, meterKey: 4 } as const;
export const TRADE = { p2p: 0, auction: 1, gridBuy: 2, gridSell: 3 } as const;
export const EXACT_METERING = 0;
/** In place of a clearing's rule: no auction was held. */
export const NO_RULE = 255;
