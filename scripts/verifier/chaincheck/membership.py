"""Admission with a limit, amendments and meter records (docs/protocol/membership.md)."""
from __future__ import annotations

from . import ed25519
from .containers import Value
from .decrees import DEPARTURE, NEW_METER_KEY, add_change, apply_admit, start_decree
from .errors import require
from .genesis import MAX_AMOUNT, connection_wh, meter_limit_wh
from .ledger import Ledger, Run
from .schema import KINDS, TransactionBody
from .schema_state import MeterRecord, PendingChange
from .trading import check_active
from .upgrades import first_unopened_step

FIELDS = ("pvWp", "batteryWh", "leaveStep", "connectionW", "creditLimitNanoEur", "meterKey")
REGULATOR_FIELDS, OWN_FIELDS = 63, 7
NEVER = 2**32 - 1
MAX_SCHEDULED = 48
UPDATED, ROTATE_METER_KEY, LEAVE, LEAVE_CANCELLED, METER_RECORDED = 24, 25, 27, 28, 30


def apply_admit_with_limit(run: Run, body: Value, given: Value) -> None:
    admission = KINDS["admit"](registration=given.registration)
    apply_admit(run, body, admission, creditLimitNanoEur=given.creditLimitNanoEur)


def without_departure(ledger: Ledger, member: int) -> list[Value]:
    return [change for change in ledger.pendingChanges if (change.kind, change.member) != (DEPARTURE, member)]


def check_amendment(ledger: Ledger, given: Value, selected: set[str]) -> None:
    if "connectionW" in selected:
        fits = 0 < connection_wh(ledger.params, given) <= meter_limit_wh(len(ledger.members))
        require(fits and ledger.members[given.member].connectionW > 0, "AMEND_RANGE", "connection")
    if "creditLimitNanoEur" in selected:
        require(given.creditLimitNanoEur <= MAX_AMOUNT, "AMEND_RANGE", "credit limit")
    if "meterKey" in selected:
        require(ed25519.is_acceptable_key(given.meterKey), "REGISTER_KEY", "the meter key is not acceptable")
    is_new_departure = "leaveStep" in selected and without_departure(ledger, given.member) == ledger.pendingChanges
    require(not is_new_departure or given.leaveStep != NEVER, "AMEND_RANGE", "no departure to cancel")
    if is_new_departure or "meterKey" in selected:
        require(len(ledger.pendingChanges) < MAX_SCHEDULED, "ADMIN_FULL", "too many pending changes")


def schedule_departure(run: Run, given: Value, root: bytes) -> None:
    ledger, member = run.ledger, given.member
    ledger.pendingChanges = without_departure(ledger, member)
    if given.leaveStep == NEVER:
        run.act(LEAVE_CANCELLED, member, transaction=root)
        return
    step = max(given.leaveStep, first_unopened_step(run))
    ledger.pendingChanges.append(PendingChange(fromStep=step, kind=DEPARTURE, member=member, transaction=root))
    run.act(LEAVE, member, fromStep=step, transaction=root)


def amend(run: Run, body: Value, given: Value, allowed_fields: int) -> None:
    ledger, member, root = run.ledger, given.member, TransactionBody.root(body)
    check_active(ledger, member)
    require(0 < given.fields <= allowed_fields, "AMEND_RANGE", f"fields {given.fields} of member {member}")
    selected = {name for bit, name in enumerate(FIELDS) if given.fields >> bit & 1}
    check_amendment(ledger, given, selected)
    if immediate := selected - {"leaveStep", "meterKey"}:
        ledger.set_member(member, **{name: getattr(given, name) for name in immediate})
        run.act(UPDATED, member, transaction=root)
    if "meterKey" in selected:
        add_change(run, body, PendingChange(kind=NEW_METER_KEY, member=member, key=given.meterKey), ROTATE_METER_KEY)
    if "leaveStep" in selected:
        schedule_departure(run, given, root)


def check_sender(ledger: Ledger, body: Value) -> None:
    require(ledger.is_member(body.account), "TX_UNKNOWN_ACCOUNT", f"no member {body.account}")
    require(body.sequence == 0, "TX_OVER_QUOTA", f"sequence {body.sequence}")


def use_step(ledger: Ledger, index: int, step: int) -> None:
    """Replay protection of `declare` and `meter`."""
    steps = list(ledger.extension.nextOwnSteps)
    steps += [0] * (index + 1 - len(steps))
    require(step >= steps[index], "TX_DUPLICATE", f"step {step}, earliest {steps[index]}")
    steps[index] = step + 1
    ledger.extension = ledger.extension.replace(nextOwnSteps=tuple(steps))


def apply_amend(run: Run, body: Value, given: Value) -> None:
    start_decree(run.ledger, body)
    amend(run, body, given, REGULATOR_FIELDS)


def apply_declare(run: Run, body: Value, given: Value) -> None:
    check_sender(run.ledger, body)
    amend(run, body, given, OWN_FIELDS if given.member == body.account else 0)
    use_step(run.ledger, 2 * body.account, body.step)


def apply_meter(run: Run, body: Value, given: Value) -> None:
    ledger, member = run.ledger, body.account
    check_sender(ledger, body)
    check_active(ledger, member)
    use_step(ledger, 2 * member + 1, body.step)
    record = MeterRecord(
        member=member, fromStep=ledger.market.nextToClear, closing=given.closing, opening=given.opening, base=given.base
    )
    others = (entry for entry in ledger.extension.meters if entry.member != member)
    ledger.extension = ledger.extension.replace(meters=(*others, record))
    run.act(METER_RECORDED, member, transaction=TransactionBody.root(body))
