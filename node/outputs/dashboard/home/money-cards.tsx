/** The saving, the amount owed and the invoices. */
import type { HomeAccount, HomeMonth, HomeRun } from '../../../daemon/rpc/home/document.ts';
import { Notes } from '../app/notes.tsx';
import { Card, MoneyRow } from './card.tsx';
import type { HomeLocale } from './locale.ts';

function Saving({ voice, cents }: { voice: HomeLocale; cents: number }) {
  return <p className={cents < 0 ? 'headline bad' : 'headline good'}>{voice.money(cents)}</p>;
}

export function RunSavingCard({ voice, run }: { voice: HomeLocale; run: HomeRun }) {
  const { words } = voice;
  const cents = voice.cents(run.savingNanoEur);

  return (
    <Card title={cents < 0 ? words.run.lost : words.run.saved}>
      <Saving voice={voice} cents={cents} />
      <p>{words.run.baseline}</p>
      <p className="note">{words.period(voice.instant(run.fromMs), voice.instant(run.untilMs))}</p>
      <Notes title={words.notes}>
        <p>{words.run.basis}</p>
        {cents < 0 && <p>{words.run.lossCauses}</p>}
      </Notes>
    </Card>
  );
}

export function SavingCard({ voice, month }: { voice: HomeLocale; month: HomeMonth }) {
  const { words } = voice;
  const { saving } = month;
  const name = voice.month(month.month);
  if (!('savingNanoEur' in saving)) {
    return (
      <Card title={words.saved(name)}>
        <p>{words[saving.basis]}</p>
      </Card>
    );
  }
  const cents = voice.cents(saving.savingNanoEur);
  // The hypothetical cost absorbs the rounding, so that the actual one is rounded like the amount owed.
  const costCents = voice.cents(String(BigInt(saving.standAloneNanoEur) - BigInt(saving.savingNanoEur)));
  return (
    <Card title={cents < 0 ? words.lost(name) : words.saved(name)}>
      <Saving voice={voice} cents={cents} />
      <dl>
        <MoneyRow voice={voice} labels={words.alone} cents={costCents + cents} />
        <MoneyRow voice={voice} labels={words.together} cents={costCents} />
      </dl>
      <p className="note">
        {words.period(voice.instant(month.fromMs), voice.instant(month.untilMs))} {words[saving.basis]}
      </p>
      {saving.basis === 'provisional' && (
        <Notes title={words.notes}>
          <p>{words.comparison}</p>
          {month.hasEstimates && <p>{words.estimates}</p>}
          {cents < 0 && <p>{words.lossCauses}</p>}
        </Notes>
      )}
    </Card>
  );
}

export function OweCard({ voice, account }: { voice: HomeLocale; account: HomeAccount }) {
  const { words } = voice;
  const { openNanoEur, notInvoicedNanoEur } = account;
  const cents = [openNanoEur ?? '0', notInvoicedNanoEur].map(voice.cents);
  const creditTitle = cents.some((amount) => amount > 0) ? words.account : words.credit;

  return (
    <Card title={cents.some((amount) => amount < 0) ? creditTitle : words.owe}>
      <dl className="strong">
        {openNanoEur !== null && (
          <MoneyRow voice={voice} labels={words.open} cents={voice.cents(openNanoEur)} />
        )}
        <MoneyRow
          voice={voice}
          labels={openNanoEur === null ? words.running : words.sinceInvoice}
          cents={voice.cents(notInvoicedNanoEur)}
        />
      </dl>
      <p className="note">{words.notABill}</p>
      <Notes title={words.notes}>
        <p>
          {words.runningNote} {words.paymentsLag}
        </p>
      </Notes>
    </Card>
  );
}

function savingText(voice: HomeLocale, { saving }: HomeMonth): string {
  const { words, money } = voice;
  if (!('savingNanoEur' in saving)) return words.seeInvoice;
  const cents = voice.cents(saving.savingNanoEur);
  const text = (cents < 0 ? words.monthLost : words.monthSaved)(money(cents));
  return saving.basis === 'final' ? text : `${text} (${words.notFinal})`;
}

function invoiceText(voice: HomeLocale, { invoicedNanoEur }: HomeMonth): string {
  const { words, money } = voice;
  if (invoicedNanoEur === null) return words.noInvoice;
  const cents = voice.cents(invoicedNanoEur);
  return `${cents < 0 ? words.invoiced.income : words.invoiced.cost}: ${money(cents)}`;
}

export function InvoicesCard({ voice, months }: { voice: HomeLocale; months: readonly HomeMonth[] }) {
  const { words } = voice;
  const ended = months.filter(({ invoicedNanoEur }, i) => i > 0 || invoicedNanoEur !== null);
  return (
    <Card title={words.invoices}>
      {ended.length === 0 ? (
        <p>{words.noInvoices}</p>
      ) : (
        <ul className="months">
          {ended.map((month) => (
            <li key={month.month}>
              <strong>{voice.monthAndYear(month.month)}</strong>
              <span>{invoiceText(voice, month)}</span>
              <span className="note">{savingText(voice, month)}</span>
            </li>
          ))}
        </ul>
      )}
      <p className="note">{words.invoicesNote}</p>
    </Card>
  );
}
