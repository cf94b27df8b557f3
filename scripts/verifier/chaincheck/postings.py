"""Payments, corrections, rewards and penalties (docs/protocol/membership.md)."""
from __future__ import annotations

from .containers import Value
from .decrees import start_decree
from .errors import require
from .ledger import Ledger, Run
from .local_terms import scale_of
from .schema import AGGREGATOR, FUND, INCENTIVE_VERSION, OPERATOR, TREASURY, TransactionBody
from .schema_receipts import PostingReceipt
from .schema_state import MAX_REFERENCES
from .versions import state_version

PAYMENT, PAYOUT, DEPOSIT, CREDIT, DEBIT, REWARD, PENALTY = range(7)
COUNTERPARTS = (TREASURY, TREASURY, TREASURY, AGGREGATOR, AGGREGATOR, FUND, FUND)
FIRST_ACTION = 17
MAX_ACTIONS = 4096


def parties(kind: int, account: int) -> tuple[int, int]:
    """Payer and payee of a posting."""
    return (account, COUNTERPARTS[kind]) if kind in (PAYOUT, DEBIT, PENALTY) else (COUNTERPARTS[kind], account)


def check_entry(ledger: Ledger, entry: Value, earlier: tuple[Value, ...]) -> None:
    kind, account, state = entry.kind, entry.account, ledger.extension.postings
    require(kind <= PENALTY, "POSTING_RANGE", f"kind {kind}")
    is_party = ledger.is_member(account) or (kind <= PAYOUT and account in (AGGREGATOR, OPERATOR))
    require(account == FUND if kind == DEPOSIT else is_party, "TX_UNKNOWN_ACCOUNT", f"account {account}")
    is_policy, other = kind >= REWARD, ledger.of(COUNTERPARTS[kind])
    most = scale_of(ledger.policy.tariff.local) * (10**10 if is_policy else 10**15)
    require(0 < entry.amountNanoEur <= most, "POSTING_RANGE", "amount")
    require((entry.reference == 0) == is_policy, "POSTING_RANGE", "reference")
    require(other.creditNanoEur + other.debitNanoEur <= 2**62, "POSTING_RANGE", "turnover of the other side")
    if state_version(ledger.extension) >= INCENTIVE_VERSION:
        batch = entry.amountNanoEur + sum(e.amountNanoEur for e in earlier)
        for side in (other, ledger.of(account)):
            require(side.creditNanoEur + side.debitNanoEur + batch <= 2**63, "POSTING_RANGE", "turnover with the batch")
    is_settled = entry.fromStep + (kind >= CREDIT) <= entry.untilStep <= ledger.market.nextToSettle
    require(is_settled, "POSTING_PERIOD", f"steps {entry.fromStep} to {entry.untilStep}")
    if is_policy:
        repeats = entry.fromStep < state.policyNextStep or any((e.kind, e.account) == (kind, account) for e in earlier)
    else:
        repeats = entry.reference in state.references or any(e.reference == entry.reference for e in earlier)
    require(not repeats, "POSTING_DUPLICATE", f"entry {len(earlier)} is already booked")


def book_entry(ledger: Ledger, entry: Value) -> int:
    """Returns the amount moved, nanoEUR."""
    state, amount = ledger.extension.postings, int(entry.amountNanoEur)
    if entry.kind < REWARD:
        state = state.replace(references=(*state.references, entry.reference)[-MAX_REFERENCES:])
    else:
        state = state.replace(policyNextStep=max(state.policyNextStep, entry.untilStep))
        if ledger.members[entry.account].status != 0:
            amount = 0
        elif entry.kind == REWARD:
            amount = min(amount, ledger.balance(FUND))
    ledger.extension = ledger.extension.replace(postings=state)
    ledger.pay(*parties(entry.kind, entry.account), amount)
    return amount


def apply_post(run: Run, body: Value, given: Value) -> None:
    ledger, entries = run.ledger, given.entries
    start_decree(ledger, body)
    require(len(entries) > 0, "POSTING_RANGE", "no entries")
    require(len(run.made.actions) + len(entries) <= MAX_ACTIONS, "ADMIN_FULL", "too many actions in the block")
    for i, entry in enumerate(entries):
        check_entry(ledger, entry, entries[:i])
    for entry in entries:
        posting = PostingReceipt(
            amountNanoEur=book_entry(ledger, entry), reference=entry.reference, bookedStep=ledger.market.nextToSettle,
            importWh=entry.importWh, exportWh=entry.exportWh,
        )
        run.act(
            FIRST_ACTION + entry.kind, entry.account, fromStep=entry.fromStep, untilStep=entry.untilStep,
            transaction=TransactionBody.root(body), posting=posting,
        )
