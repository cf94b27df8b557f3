/** Recognises the tables that billing writes, when they come back as a list of payments or as a register. */

const OWN_TABLES = [
  // A month's statements from a chain
  `number month member name currency importKwh exportKwh sharedKwh opening purchases sales charges rewards corrections
  payments rounding closing amountDue supplierVat saving estimatedSteps finalBill simulated openingNanoEur
  closingNanoEur`,
  // A month's invoices
  `number month member name currency issueDate dueDate from to corrects importKwh exportKwh receivedKwh suppliedKwh
  supplierImportKwh supplierExportKwh received supplied grid trading fee incentive earlierMonths invoicedBefore vat total
  dueBefore paid ordered amountDue settledBy saving estimatedSteps finalBill outputVat inputVat outputVatRates
  inputVatRates oneOff`,
  // A year's payments
  'date member name currency amount invoice source bankEntry reference',
].map((headings) => headings.toLowerCase().split(/\s+/));

/** Earlier releases wrote fewer columns. */
const MIN_SHARE = 0.8;

/** The positions of the columns that we wrote, so not of those that a user added. `headings` are in lower case. */
export function listOwnColumns(headings: readonly string[]): number[] {
  for (const own of OWN_TABLES) {
    const columns = own.map((heading) => headings.indexOf(heading)).filter((column) => column >= 0);
    if (columns.length >= MIN_SHARE * own.length) return columns;
  }
  return [];
}
