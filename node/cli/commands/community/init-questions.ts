/** What `community init` needs for invoices. Each entry is an option, and a question in a terminal. */

/** By option: the key under `billing`, and the wording. */
export const INVOICE_QUESTIONS = {
  issuer: ['issuer.name', 'Name of the community, which issues the invoices'],
  'issuer-address': ['issuer.address', "Issuer's address, with ; between lines"],
  'issuer-email': ['issuer.email', "Issuer's e-mail address"],
  'issuer-vat-id': ['issuer.vatId', "Issuer's VAT or tax number"],
  'issuer-iban': ['issuer.iban', "Issuer's IBAN"],
  'creditor-id': ['issuer.creditorId', 'SEPA creditor identifier, for direct debits'],
  'sharing-buy': ['buyPerKwh', 'What a member pays for a shared kWh, before VAT, such as 0.14'],
  'sharing-sell': ['sellPerKwh', 'What a producer earns for a shared kWh, before VAT'],
  fee: ['feePerMonth', 'Fee per member and month, before VAT'],
  vat: ['vatPercent', 'VAT on shared energy and the fee, in percent'],
  'invoice-language': ['language', 'Language of the invoices: en, de or it'],
  'smtp-host': ['smtp.host', 'Mail server that sends the invoices'],
  'smtp-user': ['smtp.user', 'Login at the mail server'],
} as const;

export type InvoiceOption = keyof typeof INVOICE_QUESTIONS;
export type InvoiceAnswers = Partial<Record<InvoiceOption, string | undefined>>;

export const INVOICE_OPTIONS = Object.keys(INVOICE_QUESTIONS) as InvoiceOption[];
