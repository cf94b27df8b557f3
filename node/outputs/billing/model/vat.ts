/** VAT by rate and direction. The community and a member are different sellers, so their VAT is never netted. */
import { listOf } from '../../../inputs/tables/table.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import type { Invoice, InvoiceLine, Issue } from './invoice.ts';

type VatSum = Required<Pick<InvoiceLine, 'isSale' | 'vatBps' | 'netCents' | 'vatCents'>>;

export const isSaleKind = (kind: InvoiceLine['kind']): boolean =>
  kind === 'supplied' || kind === 'grid-export' || kind === 'corrected-export';

/** Whether the member is the seller. */
export const isSaleLine = ({ kind, netCents, isSale }: InvoiceLine): boolean =>
  isSale ?? (isSaleKind(kind) || (kind === 'trades' && netCents < 0));

/** The community's sales come first, then the member's, each by falling rate. */
export function sumVat(lines: readonly InvoiceLine[]): VatSum[] {
  return [...Map.groupBy(lines, (line) => `${isSaleLine(line)} ${line.vatBps}`).values()]
    .map((group) => ({
      isSale: isSaleLine(group[0]!),
      vatBps: group[0]!.vatBps,
      netCents: sumBy(group, ({ netCents }) => netCents),
      vatCents: sumBy(group, ({ vatCents }) => vatCents),
    }))
    .sort((a, b) => Number(a.isSale) - Number(b.isSale) || b.vatBps - a.vatBps);
}

/** VAT that a member charges on its own supply. It passes it on to the tax office, so it is no saving. */
export const supplyVatCents = (lines: readonly InvoiceLine[]): number =>
  sumBy(lines.filter(isSaleLine), ({ vatCents }) => vatCents);

/** Warns of details that a document with VAT must state: the seller's VAT number and the addresses. */
export function listVatWarnings({ issuer, invoices }: Issue): string[] {
  const listTaxed = (isSale: boolean) =>
    invoices.filter(({ lines }) => lines.some((line) => line.vatCents !== 0 && isSaleLine(line) === isSale));
  const listNames = (some: readonly Invoice[]) => listOf(some.map(({ recipient }) => recipient.name));

  const buyers = listTaxed(false);
  const sellers = listTaxed(true);
  const withoutNumber = sellers.filter(({ recipient }) => recipient.vatId === null);
  const withoutAddress = [...new Set([...buyers, ...sellers])].filter(
    ({ recipient }) => recipient.address.length === 0,
  );

  return [
    buyers.length > 0 &&
      issuer.vatId === null &&
      "the invoices charge VAT without the community's VAT number: add billing.issuer.vatId",
    withoutNumber.length > 0 &&
      `VAT is paid on the supply of ${listNames(withoutNumber)} without a VAT number: add the member's vatId`,
    withoutAddress.length > 0 &&
      `documents with VAT lack the address of ${listNames(withoutAddress)}: add the member's address`,
  ].filter((warning) => warning !== false);
}
