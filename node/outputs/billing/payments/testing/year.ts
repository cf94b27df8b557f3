/** A community's year, played on the books and on a model that only adds up invoices and the bank's movements. */

import { strict as assert } from 'node:assert';
import { rmSync } from 'node:fs';
import type { CommunitySource } from '../../../../inputs/community/file/read.ts';
import { sumBy } from '../../../../platform/util/sums.ts';
import { addMonths } from '../../../../platform/util/time.ts';
import { ORDER_KINDS, sepaFile } from '../../bank/sepa.ts';
import { balanceCents, isUnconfirmed } from '../../books/account.ts';
import type { Entry } from '../../books/journal.ts';
import { buildLedger, type EntryState, isInSuspense, listSuspense } from '../../books/ledger.ts';
import { listOpenItems } from '../../books/open-items.ts';
import { sumCents } from '../../cents.ts';
import { listWriteOffWarnings } from '../../checks/write-offs.ts';
import { issueFolder } from '../../invoices/documents.ts';
import { prepareIssue } from '../../invoices/issue.ts';
import { findWrongOrders, withdrawOrders } from '../../invoices/wrong-orders.ts';
import { type Invoice, type Issue, requestedCents } from '../../model/invoice.ts';
import { addDays } from '../../period.ts';
import { bookByHand } from '../by-hand.ts';
import { assignToMember, assignToOrder, ignoreEntry, markNotExecuted, undo } from '../decisions.ts';
import { buildJournalEntry, type Draft, openDraft } from '../draft.ts';
import { bookStatement } from '../statement.ts';
import { writeOff } from '../write-off.ts';
import { type BankOrder, findMovements, type Movement, readOrders, writeStatement } from './bank.ts';
import { checkBankFiles, writeBankFiles } from './bank-folder.ts';
import { buildTotals, checkNextClose, isMemberIn, tryOldBooks, tryReusedName } from './slips.ts';

const UNLISTED_IBAN = 'AT209999900000000004';
const STRANGER_IBAN = 'AT869999900000000077';

export class Year {
  private today = '2027-02-01';
  private readonly journal: Entry[] = [];
  private ledger = buildLedger({ entries: [] });
  private readonly movements: Movement[] = [];
  private readonly read = new Set<Movement>();
  /** Written, and not declared unexecuted. */
  private readonly orders = new Set<BankOrder>();
  private readonly neverUploaded: BankOrder[] = [];
  /** Each month's amounts, by position of the member. */
  private readonly charged = new Map<string, number[]>();
  /** The debts that the operator gave up, by member. */
  private readonly writtenOff = new Map<string, number>();
  /** The SEPA files that were never uploaded, but of which a member's own transfer seemed to confirm an order. */
  private readonly seemUploaded = new Set<string>();
  private readonly dir: string;
  private readonly source: CommunitySource;
  /** A whole number below the bound. */
  private readonly draw: (bound: number) => number;

  constructor(source: CommunitySource, draw: (bound: number) => number, dir: string) {
    this.dir = dir;
    this.source = { ...source, file: structuredClone(source.file) };
    this.draw = draw;
  }

  play(): void {
    for (; this.today < '2028-02-01'; this.today = addDays(this.today, 1)) {
      if (this.draw(12) === 0) this.readStatement(addDays(this.today, -1 - this.draw(50)), this.draw(40));
      if (this.draw(25) === 0) this.clearSuspense();
      if (this.draw(25) === 0) this.makeMistake();
      if (this.draw(20) === 0) this.giveUpDebt();
      if (this.draw(60) === 0 && this.charged.size > 0) this.close(this.pick([...this.charged.keys()]));
      if (this.today.endsWith('-07') && (this.draw(4) > 0 || this.today > '2028')) this.catchUp();
      if (this.charged.size < 2 || this.draw(40) > 0) continue;

      const slip = this.draw(3);
      if (slip === 0) this.restoreBackup();
      else if (slip === 1) tryReusedName(this.request());
      else if (this.source.file.members.every(({ left }) => left === undefined)) this.reportMove();
    }

    this.today = '2028-06-01';
    this.readStatement('2027-01-01', 600);
    this.clearSuspense();

    for (const { name } of this.source.file.members)
      assert.equal(
        balanceCents({ ...this.ledger.accounts.get(name)!, writeOffs: [] }),
        this.owed(name, this.movements),
        `balance of ${name}`,
      );
    assert.deepEqual(
      [...this.ledger.orders.values()].filter(isUnconfirmed).map(({ number }) => number),
      [],
    );
    assert.deepEqual(listWriteOffWarnings(this.request()), [], 'balance of the write-offs');
  }

  private pick<T>(items: readonly T[]): T {
    return items[this.draw(items.length)]!;
  }

  private request() {
    return {
      source: this.source,
      books: { dir: '', entries: [...this.journal] },
      nowMs: Date.parse(`${this.today}T10:00Z`),
    };
  }

  private owed(name: string, paid: readonly Movement[]): number {
    const index = this.source.file.members.findIndex((member) => member.name === name);
    return (
      sumBy([...this.charged.values()], (amounts) => amounts[index] ?? 0) -
      sumCents(paid.filter(({ member }) => member === name))
    );
  }

  /** Read, and not waiting for the operator. */
  private decided(): Movement[] {
    const entries = [...this.ledger.entries.values()];
    const behind = (some: EntryState[]) =>
      new Set(some.flatMap(({ text }) => findMovements(this.movements, text)));
    const waiting = behind(entries.filter(isInSuspense));
    const done = behind(entries.filter((entry) => !isInSuspense(entry)));
    return [...this.read].filter((movement) => done.has(movement) || !waiting.has(movement));
  }

  /** Checks both identities of the books after each entry. */
  private append(entry: Entry): void {
    this.journal.push(JSON.parse(JSON.stringify(entry)));
    this.ledger = buildLedger({ entries: this.journal });

    for (const [name, account] of this.ledger.accounts) {
      const { items, unappliedCents } = listOpenItems(account);
      const goneCents = sumCents(account.writeOffs);
      assert.ok(
        goneCents >= 0 && goneCents <= (this.writtenOff.get(name) ?? 0),
        `written-off balance of ${name}`,
      );
      assert.equal(
        this.owed(name, []) - sumCents(account.payments) - goneCents,
        sumCents(items) - unappliedCents,
        'open items',
      );
    }

    const assigned = [...this.ledger.payments.values()].filter((payment) => payment.entry !== null);
    const entries = [...this.ledger.entries.values()];
    assert.equal(
      sumBy(entries, ({ cents, repeatedCents }) => cents - repeatedCents),
      sumCents(assigned) + sumBy(entries, (own) => own.feeCents + own.ignoredCents + own.suspenseCents),
      'bank entries',
    );
  }

  private pay(action: (draft: Draft) => void): void {
    const draft = openDraft(this.request());
    action(draft);
    this.append(buildJournalEntry(draft));
    this.updateFiles();
  }

  private updateFiles(): void {
    for (const { number, file } of this.neverUploaded)
      if (!isUnconfirmed(this.ledger.orders.get(number)!)) this.seemUploaded.add(file);

    writeBankFiles({ dir: this.dir, entries: this.journal });
    checkBankFiles(this.dir, this.orders, this.seemUploaded);
  }

  /** Writes off all or half of a debt. Every second member pays it after all. */
  private giveUpDebt(): void {
    const { name: member, iban = UNLISTED_IBAN } = this.pick(this.source.file.members);
    const account = this.ledger.accounts.get(member);
    if (!account?.documents.length || account.orders.some(isUnconfirmed) || balanceCents(account) <= 0)
      return;

    const cents = Math.ceil(balanceCents(account) / this.pick([1, 2]));
    this.writtenOff.set(member, (this.writtenOff.get(member) ?? 0) + cents);
    this.pay((draft) => writeOff(draft, { member, cents, reason: 'unpaid' }));

    const date = addDays(this.today, 1 + this.draw(60));
    const purpose = account.documents.at(-1)!.invoice.number;
    if (this.draw(2) === 0) this.movements.push({ date, member, cents, iban, purpose });
  }

  private readStatement(from: string, days: number): void {
    const to = [addDays(from, days), addDays(this.today, -1)].sort()[0]!;
    for (const movement of this.movements)
      if (movement.date >= from && movement.date <= to) this.read.add(movement);

    const statement = writeStatement(this.movements, from, to, this.pick(['camt', 'csv'] as const));
    this.pay((draft) => bookStatement(draft, statement, 'statement'));
  }

  /** The operator finds out the truth about an entry. */
  private resolve({ id, text }: EntryState): void {
    const decided = this.decided();
    const behind = findMovements(this.movements, text);
    const open = behind.filter((movement) => !decided.includes(movement));

    this.pay((draft) => {
      for (const { member, cents, returns, executes } of open) {
        if (returns) assignToOrder(draft, id, returns.number);
        else if (executes && behind.length === 1 && isUnconfirmed(draft.ledger.orders.get(executes.number)!))
          assignToOrder(draft, id, executes.number);
        else if (member) assignToMember(draft, id, member, Math.abs(cents));
      }
      if (isInSuspense(draft.ledger.entries.get(id)!)) ignoreEntry(draft, id);
    });
  }

  private clearSuspense(): void {
    for (const entry of listSuspense(this.ledger)) this.resolve(entry);

    for (const order of this.neverUploaded.splice(0)) {
      this.orders.delete(order);
      if (isUnconfirmed(this.ledger.orders.get(order.number)!))
        this.pay((draft) => markNotExecuted(draft, order.number, this.today));
    }
  }

  /** Books money to some member, notices, and undoes it. */
  private makeMistake(): void {
    const member = this.pick(this.source.file.members).name;
    const entries = [...this.ledger.entries.values()].filter(
      (entry) => !isInSuspense(entry) && entry.ignoredCents === 0,
    );
    if (entries.length === 0) return;

    this.pay((draft) => bookByHand(draft, { kind: 'payment', member, cents: 3000, reference: 'cash' }));
    this.pay((draft) => undo(draft, 'cash'));

    const { id, text } = this.pick(entries);
    // This operator does not remember that it ignored a repeat of the entry.
    const ignored = [...this.ledger.entries.values()].flatMap((entry) =>
      entry.ignoredCents === 0 ? [] : findMovements(this.movements, entry.text),
    );
    if (findMovements(this.movements, text).some((movement) => ignored.includes(movement))) return;

    this.pay((draft) => undo(draft, id));
    this.pay((draft) => assignToMember(draft, id, member));
    this.pay((draft) => undo(draft, id));
    this.clearSuspense();
  }

  /** Some amounts are round, so that they repeat across members and months. */
  private drawAmounts(month: string): number[] {
    return this.source.file.members.map((member) => {
      const cents = this.draw(3) === 0 ? 3000 : 1 + this.draw(9000);
      if (!isMemberIn(member, month)) return 0;
      return member.name === 'Roof' || this.draw(8) === 0 ? -cents : cents;
    });
  }

  /** Closes every month that is over. The payment codes of one sitting ask nobody for more than the debt. */
  private catchUp(): void {
    const invoices: Invoice[] = [];
    const next = () => addMonths([...this.charged.keys()].sort().at(-1) ?? '2026-12', 1);
    while (next() < this.today.slice(0, 7)) {
      const isBankIdle = [...this.orders].every(({ date }) => date <= this.today);
      const issue = isBankIdle && this.draw(5) === 0 ? this.mistypePrice(next()) : this.close(next());
      invoices.push(...issue.invoices);
    }

    const replaced = invoices.flatMap(({ replaces = [] }) => replaces);
    const coded = invoices.filter(
      ({ settledBy, number }) => settledBy === 'transfer' && !replaced.includes(number),
    );
    const asked = sumBy(coded, (invoice) => (invoice.account === 'Loft' ? requestedCents(invoice) : 0));
    const owed = Math.max(0, this.owed('Loft', this.decided()));
    assert.ok(asked <= owed, `the codes ask for ${asked}, but ${owed} is justified`);
  }

  /** Closes at ten times the price, notices before the upload, and replaces the orders, in one or two attempts. */
  private mistypePrice(month: string): Issue {
    const amounts = this.drawAmounts(month);
    const wrong = amounts.map((cents) => 10 * cents);
    this.charged.set(month, wrong);
    const closed = prepareIssue(this.request(), buildTotals(this.source, month, wrong)).issue;
    this.append(closed);
    writeBankFiles({ dir: this.dir, entries: this.journal });

    const { issue } = prepareIssue(this.request(), buildTotals(this.source, month, amounts));
    const [withdrawal] = withdrawOrders(
      this.request(),
      month,
      findWrongOrders(this.request(), issue).replaceable,
    );
    this.append(withdrawal);
    const standing = [...this.ledger.orders.values()].filter(
      (order) => order.issue.month === month && isUnconfirmed(order),
    );
    assert.equal(standing.length, 0, 'no order at the wrong price is justified');

    // The revision is interrupted after its withdrawal, and another command runs first.
    if (this.draw(3) === 0) rmSync(issueFolder(this.dir, closed), { recursive: true });
    if (this.draw(2) === 0) this.readStatement(addDays(this.today, -10), 10);

    return this.close(month, amounts);
  }

  /** Loft moved out some months ago. The operator revises the months that the check names, and no others. */
  private reportMove(): void {
    const { members } = this.source.file;
    const joined = `${this.pick([...this.charged.keys()].slice(1))}-01`;
    const leaver = members.findIndex(({ name }) => name === 'Loft');
    members[leaver]!.left = addDays(joined, -1);
    members.push({ name: 'Attic', meter: 'loft', joined });

    const named = checkNextClose(this.request()).warnings.flatMap(
      (text) => /--month (\S+) --revise/.exec(text)?.[1] ?? [],
    );
    for (const month of named) {
      const amounts = this.charged.get(month)!;
      this.close(month, [...amounts.with(leaver, 0), amounts[leaver]!]);
    }
    for (const [month, amounts] of this.charged)
      assert.ok(month < joined.slice(0, 7) || amounts[leaver] === 0, `balance of Loft includes ${month}`);
  }

  /** Tries a close on a backup from before the last one, after the bank has executed that close's orders. */
  private restoreBackup(): void {
    const index = this.journal.findLastIndex((entry) => entry.kind === 'issue' && entry.revision === 1);
    const lost = (this.journal[index] as Issue).invoices.map(({ number }) => number);
    const isShown = this.movements.some(
      ({ executes, date }) => lost.includes(executes?.number ?? '') && date < this.today,
    );
    if (!isShown || !lost[0]!.startsWith(this.today.slice(0, 4))) return;

    const backup = { ...this.request(), books: { dir: '', entries: this.journal.slice(0, index) } };
    tryOldBooks(backup, writeStatement(this.movements, '2027-01-01', addDays(this.today, -1), 'camt'));
  }

  /** Closes or revises a month, and uploads most of its files. */
  private close(month: string, amounts = this.drawAmounts(month)): Issue {
    const { members } = this.source.file;
    const { issue } = prepareIssue(this.request(), buildTotals(this.source, month, amounts));
    this.charged.set(month, amounts);
    this.append(issue);

    for (const kind of ORDER_KINDS) {
      const isUploaded = this.draw(10) > 0;
      for (const order of readOrders(sepaFile(issue, kind) ?? '')) {
        const { name } = members.find(({ iban }) => iban === order.iban)!;
        this.checkOrder(name, order);
        this.orders.add(order);
        if (isUploaded) this.execute(name, order);
        else this.neverUploaded.push(order);
      }
    }
    for (const invoice of issue.invoices) this.react(invoice);

    // Or the command is interrupted before its files, and the next one writes them.
    if (this.draw(4) > 0) this.updateFiles();
    return issue;
  }

  private checkOrder(name: string, { iban, cents, number }: BankOrder): void {
    const decided = this.decided();
    // No statement tells a debit from the member's own later transfer of that amount.
    const seemsExecuted = (order: BankOrder) =>
      decided.some(
        (movement) =>
          movement.executes === order ||
          (!movement.executes &&
            !movement.returns &&
            movement.iban === iban &&
            movement.cents === order.cents &&
            movement.date >= order.date),
      );
    const expected = [...this.orders].filter(
      (order) => order.iban === iban && !seemsExecuted(order) && (cents > 0 || order.cents < 0),
    );

    const justified = this.owed(name, decided) - sumCents(expected);
    assert.ok(
      cents > 0 ? cents <= justified : cents >= justified,
      `${number} orders ${cents}, but ${justified} is justified`,
    );
  }

  private execute(member: string, order: BankOrder): void {
    const { date, cents, iban, number: purpose } = order;
    this.movements.push({ date, member, cents, iban, purpose, executes: order });
    if (this.draw(5) > 0) return;

    const returned = addDays(date, 1 + this.draw(4));
    const feeCents = cents > 0 ? this.pick([0, 300]) : 0;
    this.movements.push({ date: returned, member, cents: -cents, iban, purpose, feeCents, returns: order });
    if (cents > 0 && this.draw(2) === 0)
      this.movements.push({ date: addDays(returned, 1 + this.draw(4)), member, cents, iban, purpose });
  }

  /** Members pay in full, in parts, twice or not at all, some despite their mandate. Strangers quote their numbers. */
  private react({ account, number, dueCents, settledBy, recipient }: Invoice): void {
    const move = (member: string | null, cents: number, iban: string, purpose: string) =>
      this.movements.push({ date: addDays(this.today, 1 + this.draw(30)), member, cents, iban, purpose });

    if (this.draw(10) === 0) move(null, this.pick([150_000, -123_456]), STRANGER_IBAN, `notice ${number}`);
    if (dueCents <= 0 || (settledBy === 'debit' && this.draw(4) > 0)) return;

    const half = Math.ceil(dueCents / 2);
    for (const cents of this.pick([[dueCents], [dueCents], [half, half], [500], [dueCents, dueCents], []]))
      move(account, cents, recipient.iban ?? UNLISTED_IBAN, this.pick([number, number, 'electricity']));
  }
}
