/** Recognises returned payments and the fees in them, where a bank states these in words. */
import type { BankTransaction } from './transaction.ts';

export type ReturnDetails = Pick<BankTransaction, 'isReturn' | 'returnReason' | 'originalCents' | 'feeCents'>;

/** Patterns apply to upper case without spaces, because banks wrap the purpose at a fixed width. */
const RETURNED_DEBIT =
  /R(?:Ü|UE)CK(?:LASTSCHRIFT|BELASTUNG|LEITUNG)|RETOURESEPA|RETURN\/REFUND|RETURNED(?:DIRECT)?DEBIT|DEBITRETURN|INSOLUTO|STORNOSDD|STORNERING|IMPAY[EÉ]/;
const RETURNED_TRANSFER = /RETOURESEPA(?:Ü|UE)BERWEISUNG|RETURNED(?:CREDIT)?TRANSFER|STORNOBONIFICO/;
const CODE = '(?:(?:AC|AG|AM|BE|ED|FF|MD|MS|RC|RR|SL)[01]\\d|[CD]NOR|DUPL|FRAD)';
const LABELLED_REASON = new RegExp(`(?:GRUND|REASON(?:CODE)?|REDEN|MOTIVO|MOTIF):?(${CODE})`);
const BARE_REASON = new RegExp(`(?<![\\w-])${CODE}(?![\\w-])`);
const ORIGINAL_AMOUNT =
  /(?:ORG\.BETR\.|OAMT|URSPRUNGSBETRAG|ORIGINALAMOUNT)[:+]?(?:EUR)?(\d{1,7}(?:[.,]\d{3})?[.,]\d\d)/;

export const findReasonCode = (text: string): string | undefined => BARE_REASON.exec(text)?.[0];

/** Splits an entry into its original amount, given without a sign, and a fee. Empty if that leaves no fee. */
export function splitFee(cents: number, originalSizeCents: number): ReturnDetails {
  const originalCents = Math.sign(cents) * originalSizeCents;
  const feeCents = originalCents - cents;
  return originalSizeCents > 0 && feeCents > 0 ? { originalCents, feeCents } : {};
}

/**
 * Reads a return from an entry's text. A payer writes the text of incoming money, so that text never gives an amount,
 * and a repayment that mentions a returned debit is no return.
 */
export function readReturnText(text: string, cents: number): ReturnDetails {
  const compact = text.normalize().toUpperCase().replaceAll(' ', '');
  if (!(cents < 0 ? RETURNED_DEBIT : RETURNED_TRANSFER).test(compact)) return {};

  const returnReason = LABELLED_REASON.exec(compact)?.[1] ?? findReasonCode(text);
  const original = cents < 0 ? ORIGINAL_AMOUNT.exec(compact)?.[1] : undefined;
  return {
    isReturn: true,
    ...(returnReason && { returnReason }),
    ...(original && splitFee(cents, Number(original.replace(/\D/g, '')))),
  };
}
