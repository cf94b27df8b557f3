/** Checks of bank identifiers. */
import { isSEPACountry, isValidIBAN } from 'ibantools';

const compact = (text: string): string => text.replace(/[\s-]/g, '').toUpperCase();

/** Without spaces; null if the country's length, format or check digits are wrong. */
export function validIban(text: string): string | null {
  const iban = compact(text);
  return isValidIBAN(iban) ? iban : null;
}

/** A SEPA creditor identifier (EPC262-08). Its check digits skip the three characters of the business code. */
export function validCreditorId(text: string): string | null {
  const id = compact(text);
  if (!/^[A-Z]{2}\d\d[A-Z\d]{4,31}$/.test(id)) return null;
  const digits = `${id.slice(7)}${id.slice(0, 4)}`.replace(/[A-Z]/g, (letter) =>
    String(Number.parseInt(letter, 36)),
  );
  return BigInt(digits) % 97n === 1n ? id : null;
}

export const groupedIban = (iban: string): string => iban.replace(/.{4}(?=.)/g, '$& ');

/** Includes the countries admitted since 2024, which ibantools lacks. */
const SEPA_OUTSIDE_EEA = ['AD', 'AL', 'CH', 'GB', 'GI', 'MC', 'MD', 'ME', 'MK', 'RS', 'SM', 'VA'];

/** Null outside SEPA. */
export function sepaArea(iban: string): 'eea' | 'other' | null {
  const country = iban.slice(0, 2);
  if (SEPA_OUTSIDE_EEA.includes(country)) return 'other';
  return isSEPACountry(country) ? 'eea' : null;
}
