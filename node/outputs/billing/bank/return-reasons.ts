/**
 * The ISO 20022 codes with which banks return SEPA orders, and what each means for later orders.
 *
 * Codes and meanings: Numeral, "SEPA reason codes" (https://docs.numeral.io/reference/sepa-reason-codes); Worldline,
 * "List of reject reason codes in SPS"; for DNOR, ISO's ExternalReturnReason1Code. The remedies are our own.
 */

/** The details of an order that a bank can object to. */
export type OrderDetail = 'iban' | 'bic' | 'mandate' | 'holder' | 'issuer' | 'creditorId';

export interface Stop {
  /** A change of any of these ends the stop. */
  readonly until: readonly OrderDetail[];
  readonly remedy: string;
  /** Whether it also holds for orders in the other direction. */
  readonly isBothWays?: true;
}

const OTHER_ACCOUNT: Stop = { until: ['iban'], remedy: 'enter another iban' };
const DEAD_ACCOUNT: Stop = { ...OTHER_ACCOUNT, isBothWays: true };
const BLOCKED: Stop = {
  until: ['iban'],
  remedy: 'enter another iban, or ask the member to unblock the account',
};
const MANDATE: Stop = { until: ['mandate'], remedy: 'enter a newly signed mandate' };
const HOLDER: Stop = { until: ['iban', 'holder'], remedy: 'correct its accountHolder and accountAddress' };
const ISSUER: Stop = { until: ['issuer'], remedy: "have your bank check the community's name and address" };
const ASK_BANK: Stop = { until: ['iban'], remedy: 'ask your bank for the cause' };

interface Reason {
  readonly text: string;
  /** Absent if the same order may succeed next time. */
  readonly stop?: Stop;
  /** If it differs for a payout, where the member is the creditor and not the debtor. */
  readonly payoutStop?: Stop;
}

const REASONS = new Map<string, Reason>(
  Object.entries<Reason>({
    AC01: { text: 'wrong account number', stop: DEAD_ACCOUNT },
    AC03: { text: 'wrong account number', stop: DEAD_ACCOUNT },
    AC04: { text: 'account closed', stop: DEAD_ACCOUNT },
    AC06: { text: 'account blocked', stop: BLOCKED },
    AC13: { text: 'wrong type of account', stop: OTHER_ACCOUNT },
    AG01: { text: 'not allowed on this account', stop: OTHER_ACCOUNT },
    AG02: { text: 'wrong operation code', stop: ASK_BANK },
    AM04: { text: 'insufficient funds' },
    AM05: { text: 'ordered twice' },
    BE01: { text: 'name does not match the account', stop: HOLDER },
    BE04: { text: "payee's address missing", stop: ISSUER, payoutStop: HOLDER },
    BE05: {
      text: 'creditor identifier not accepted',
      stop: { until: ['creditorId'], remedy: 'correct billing.issuer.creditorId' },
    },
    CNOR: { text: "payee's bank not reachable by SEPA", stop: ASK_BANK, payoutStop: OTHER_ACCOUNT },
    DNOR: { text: "payer's bank not reachable by SEPA", stop: OTHER_ACCOUNT, payoutStop: ASK_BANK },
    DUPL: { text: 'ordered twice' },
    ED05: { text: 'settlement between the banks failed' },
    FF01: { text: 'invalid file format', stop: ASK_BANK },
    FF05: { text: 'wrong type of direct debit', stop: ASK_BANK },
    FRAD: { text: 'suspected fraud', stop: ASK_BANK },
    MD01: { text: 'no valid mandate', stop: MANDATE },
    MD02: {
      text: 'mandate data missing or wrong',
      stop: { until: ['mandate', 'iban'], remedy: 'compare its mandate and iban with the signed form' },
    },
    MD06: { text: 'refund requested' },
    MD07: { text: 'account holder deceased', stop: DEAD_ACCOUNT },
    MS02: { text: 'refused by the member' },
    MS03: { text: 'no reason given' },
    RC01: { text: 'wrong BIC', stop: { until: ['iban', 'bic'], remedy: 'correct its bic' } },
    RR01: { text: "payer's account or identification missing", stop: ASK_BANK },
    RR02: { text: "payer's name or address missing", stop: HOLDER, payoutStop: ISSUER },
    RR03: { text: "payee's name or address missing", stop: ISSUER, payoutStop: HOLDER },
    RR04: { text: 'refused for a regulatory reason', stop: ASK_BANK },
    SL01: {
      text: "blocked by the member's bank",
      stop: { until: ['iban', 'mandate'], remedy: 'ask the member to allow your debits at its bank' },
    },
  }),
);

/** Undefined if the same order may succeed next time, or the code is unknown. */
export function findReturnStop(code: string, wasDebit: boolean): Stop | undefined {
  const { stop, payoutStop = stop } = REASONS.get(code) ?? {};
  return wasDebit ? stop : payoutStop;
}

export const returnText = (code: string): string =>
  REASONS.has(code) ? `${code}, ${REASONS.get(code)!.text}` : code;
