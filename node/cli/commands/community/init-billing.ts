/** The `billing` section of a new community file, from options and from answers in a terminal. */
import { BillingSection } from '../../../inputs/community/file/billing-schema.ts';
import { highPriceOf } from '../../../inputs/tariffs/currencies.ts';
import { validCreditorId, validIban } from '../../../outputs/billing/bank/identifiers.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { printNote } from '../../output.ts';
import {
  INVOICE_OPTIONS,
  INVOICE_QUESTIONS,
  type InvoiceAnswers,
  type InvoiceOption,
} from './init-questions.ts';
import { parseTerms, type TermsArguments } from './init-terms.ts';

type Answers = InvoiceAnswers & TermsArguments;
type Ask = (question: string) => Promise<string>;

/** An invoice's saving follows from these. */
const TARIFF_QUESTIONS = {
  buy: "Supplier's price per kWh, with all charges and VAT",
  feedIn: "Supplier's feed-in price per kWh",
  sharedCharges: 'Network charges and levies per shared kWh, with VAT',
};

/** Each is asked only after an answer to the other, and the two are checked together. */
const FOLLOW_UPS: Partial<Record<keyof Answers, keyof Answers>> = {
  'sharing-buy': 'sharing-sell',
  'smtp-host': 'smtp-user',
  buy: 'feedIn',
};

const readDecimal = (text: string): number => Number(text.replace(',', '.').replace(/ ?[%€]$/, ''));

function readAnswer(option: InvoiceOption, text: string): unknown {
  const isMistyped =
    option === 'issuer-iban' ? !validIban(text) : option === 'creditor-id' && !validCreditorId(text);
  if (isMistyped)
    throw usageError(
      `invalid --${option} "${text}": its length or check digits are wrong`,
      "compare it with the bank's documents",
    );

  if (option === 'issuer-address') return text.split(/\s*;\s*/).filter(Boolean);
  return /^(?:sharing-|fee|vat)/.test(option) ? readDecimal(text) : text;
}

/** Throws USAGE. */
export function parseBilling(answers: Answers): BillingSection {
  if (!answers['sharing-buy'] !== !answers['sharing-sell'])
    throw usageError('--sharing-buy and --sharing-sell go together', 'give both prices, or neither');

  const billing: Record<string, unknown> = { model: 'own-suppliers' };
  for (const option of INVOICE_OPTIONS.filter((own) => answers[own])) {
    const [key = '', inner] = INVOICE_QUESTIONS[option][0].split('.');
    const value = readAnswer(option, answers[option]!);
    if (Number.isNaN(value))
      throw usageError(
        `--${option} "${answers[option]}" is not a number`,
        'write it like 0.14, without a unit',
      );

    billing[key] = inner === undefined ? value : { ...(billing[key] as object), [inner]: value };
  }

  const { data, error } = BillingSection.safeParse(billing);
  const issue = error?.issues[0] ?? highPriceOf(billing, answers.currency);
  if (!issue) return data!;

  const option = INVOICE_OPTIONS.find((own) => issue.path.join('.').startsWith(INVOICE_QUESTIONS[own][0]))!;
  throw usageError(
    `invalid --${option} "${answers[option] ?? ''}": ${issue.message}`,
    `expected: ${INVOICE_QUESTIONS[option][1]}`,
  );
}

async function askFor(key: keyof Answers, ask: Ask): Promise<Partial<Answers>> {
  const ofTariff = TARIFF_QUESTIONS[key as keyof typeof TARIFF_QUESTIONS];
  const text = await ask(ofTariff ?? INVOICE_QUESTIONS[key as InvoiceOption][1]);
  if (text === '') return {};

  const next = FOLLOW_UPS[key];
  return { [key]: ofTariff ? readDecimal(text) : text, ...(next && (await askFor(next, ask))) };
}

/** Asks for what the options leave open, and again after an invalid answer. `given` must be valid. */
export async function askInvoiceTerms<T extends Answers>(given: T, ask: Ask): Promise<T> {
  const open = ([...INVOICE_OPTIONS, ...Object.keys(TARIFF_QUESTIONS)] as (keyof Answers)[]).filter(
    (key) => given[key] === undefined && !Object.values(FOLLOW_UPS).includes(key),
  );
  if (open.length > 0) printNote(`Prices are in ${given.currency}. Press Enter to skip a question.`);

  let answers = given;
  while (open.length > 0) {
    const next = { ...answers, ...(await askFor(open[0]!, ask)) };
    try {
      parseBilling(next);
      parseTerms(next);
      answers = next;
      open.shift();
    } catch (error) {
      if (!(error instanceof WattmeshError)) throw error;
      printNote(error.message);
    }
  }
  return answers;
}
