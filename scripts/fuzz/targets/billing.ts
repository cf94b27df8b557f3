/** The register of names, lists of payments, bank statements and a member's check file. */

import { csvGrid } from '../../../node/inputs/tables/csv.ts';
import { TableError } from '../../../node/inputs/tables/table.ts';
import { parseCamt } from '../../../node/outputs/billing/bank/camt.ts';
import { parseCsvStatement } from '../../../node/outputs/billing/bank/csv-statement.ts';
import type { BankStatement } from '../../../node/outputs/billing/bank/transaction.ts';
import {
  checkShares,
  type MemberCheck,
  matchesRoot,
  parseCheck,
  savingOf,
} from '../../../node/outputs/billing/final/member-check.ts';
import { parsePayments, parseRegister } from '../../../node/outputs/billing/lists.ts';
import { hasCode } from '../../../node/platform/util/errors.ts';
import { bytesOfTexts, invariant, orRefused, type Target, textOf } from '../interface.ts';

const TEXTS = [
  'member,name,meter,amount,reference\np-0001,"A, B",1+2,12.50,x\n2,C,,-3,y\n',
  'member;name;amountDue;number;kind\n1;A;1.250,00;x;payout\n',
  'member,name\nfund,A\n',
];

function run(input: Uint8Array): string {
  const grid = csvGrid(new TextDecoder().decode(input), 'UTF-8');
  for (const id of parseRegister(grid).keys()) invariant(/^p-\d+$/.test(id), 'a name has no member');

  const checkWarning = (text: string) => invariant(/^line \d+ /.test(text), 'a warning names no line');
  for (const { amountNanoEur } of parsePayments(grid, 'EUR', checkWarning).entries) {
    invariant(/^[1-9]\d*0{7}$/.test(amountNanoEur), 'an amount is not a positive number of cents');
  }
  return 'read';
}

const CAMT =
  '<Document><BkToCstmrStmt><Stmt><Ntry><Amt Ccy="EUR">8.85</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts>BOOK</Sts><BookgDt><Dt>2027-03-02</Dt></BookgDt><NtryDtls><TxDtls><RmtInf><Ustrd>A &amp; B</Ustrd></RmtInf></TxDtls></NtryDtls></Ntry></Stmt></BkToCstmrStmt></Document>';
const CSV_STATEMENTS = [
  'Buchungstag;Text;Betrag;S/H\n02.03.2027;AT61 1904 3002 3457 3201;1.250,50;H\n',
  'date,credit,debit,currency\n2027-03-02,5,,EUR\nTotal,5,0,\n',
  '02.03.2027;Retoure SEPA AC04 OAMT+30,00;02.03.2027;-33,00;EUR\n',
  'Datum;Text;Umsatz;\n01.03.2027;Anfangssaldo;9,00;H\n02.03.2027;Loft;5,00;S\n31.03.2027;Endsaldo;4,00;H\n',
  'Date,Amount,Fee,Balance\n2027-03-02,5,0,5\n2027-03-03,-2,1,2\n2027-03-04,1,0,3\n',
  '"date","text","amount",\n"2027-03-02","A "B" C","5",\n',
  '2027-03-02,Loft,15.00,25.00\n2027-03-04,Fee,-12.00,13.00\n',
];

function statementTarget(
  name: string,
  parse: (text: string) => BankStatement,
  seeds: string[],
  words: string[],
): Target {
  const check = (input: Uint8Array): string => {
    for (const { date, cents, originalCents = cents, feeCents = 0 } of parse(textOf(input)).transactions) {
      invariant(feeCents >= 0 && originalCents - feeCents === cents, 'a fee does not add up');
      invariant(Number.isSafeInteger(cents), 'an amount is not a number of cents');
      invariant(new Date(date).toISOString().startsWith(date), 'a date does not exist');
    }
    return 'read';
  };
  return {
    name,
    about: 'bank statements: refused, or read as calendar days and whole cents',
    maxBytes: 2048,
    briefRuns: 300,
    mustReach: ['read', 'refused'],
    open: () => ({
      seeds: bytesOfTexts(seeds),
      words: bytesOfTexts(words),
      run: orRefused(TableError, check),
    }),
  };
}

const CHECK: MemberCheck = {
  format: 'wattmesh-member-check',
  version: 1,
  root: '77074deb4f6f83943ad56e2563c9ddd2a2879d1a40249fe6102479f2ef840072',
  community: {
    genesisHash: '0'.repeat(64),
    month: '2027-05',
    fromStep: 96,
    netImportWh: [2000, 900, 500, 0],
    netExportWh: [1000, 300, 100, 0],
    poolMicroEurPerKwh: [200000, 200000, -5000, 200000],
    isDynamicKey: [true, false, true, true],
  },
  own: {
    member: 'p-0001',
    sources: 'kkoe',
    importWh: [1000, 0, 250, 40],
    exportWh: [0, 300, 0, 0],
    receivedWh: [500, 0, 50, 0],
    suppliedWh: [0, 300, 0, 0],
    differenceNanoEur: '-50000000',
    costNanoEur: '261750000',
    standAloneNanoEur: '357000000',
  },
  index: 1,
  proof: ['a'.repeat(64)],
};
const committed = ({ community, own }: MemberCheck): string => JSON.stringify([community, own]);

function runCheck(input: Uint8Array): string {
  let check: MemberCheck;
  try {
    check = parseCheck(textOf(input), 'check.json');
  } catch (error) {
    if (hasCode(error, 'BILLING_FILE')) return 'refused';
    throw error;
  }
  const { wrongSteps, ...counts } = checkShares(check);
  invariant(
    Object.values(counts).reduce((a, b) => a + b, wrongSteps.length) >=
      check.own.sources.replaceAll('-', '').length,
    'a step is neither checked nor reported',
  );
  invariant(/^-?\d+$/.test(savingOf(check).savingNanoEur), 'the saving is not an amount');
  if (!matchesRoot(check)) return wrongSteps.length > 0 ? 'wrong-share' : 'changed';
  invariant(committed(check) === committed(CHECK), 'changed content matches the root');
  return 'verified';
}

const memberCheckTarget: Target = {
  name: 'billing-check',
  about:
    "a member's check file: refused, or every step is accounted for and only unchanged content matches its root",
  maxBytes: 2048,
  briefRuns: 500,
  mustReach: ['verified', 'changed', 'wrong-share', 'refused'],
  open: () => ({
    seeds: bytesOfTexts([JSON.stringify(CHECK)]),
    words: bytesOfTexts(['0', '-', 'e9', '.5', ',0', 'null', 'false', '"invoicedSavingNanoEur":"1",']),
    run: runCheck,
  }),
};

export const billingTargets: readonly Target[] = [
  memberCheckTarget,
  statementTarget(
    'bank-camt',
    parseCamt,
    [CAMT, '<Document/>'],
    [
      '<TxDtls><Amt>1</Amt></TxDtls>',
      'DBIT',
      '<Amt/>',
      '-31',
      '<RtrInf><Rsn/></RtrInf><Chrgs><Amt>3</Amt></Chrgs>',
    ],
  ),
  statementTarget(
    'bank-csv',
    (text) => parseCsvStatement(csvGrid(text, 'UTF-8'), 'EUR'),
    [...CSV_STATEMENTS, 'a,b\n'],
    ['-', '"', 'pending', '/', 'e9'],
  ),
  {
    name: 'billing-lists',
    about: 'registers and payment lists: refused, or read as members and whole cents',
    maxBytes: 2048,
    briefRuns: 300,
    mustReach: ['read', 'refused'],
    open: () => ({
      seeds: bytesOfTexts(TEXTS),
      words: bytesOfTexts(['-', ',', '"', 'e9', 'deposit']),
      run: orRefused(TableError, run),
    }),
  },
];
