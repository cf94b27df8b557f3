"""The `upgrade` transaction (section 16.2 of the protocol)."""
from __future__ import annotations

from .containers import Value
from .decrees import start_decree
from .errors import require
from .ledger import Ledger, Run
from .schema import NOBODY, SHARING_VERSION, TransactionBody
from .versions import initial_extension

UPGRADE, UPGRADE_IN_FORCE = 12, 13


def activation_ms(ledger: Ledger, upgrade: Value) -> int:
    """Market time at which the step before the upgrade's first opens for orders."""
    return int(ledger.start_ms(upgrade.fromStep - 1) - ledger.params.orderWindowMs)


def first_unopened_step(run: Run) -> int:
    params = run.ledger.params
    return int(max(0, (run.clock_ms + params.orderWindowMs - run.ledger.start_ms(0)) // params.stepMs + 1))


def apply_upgrade_file(run: Run, body: Value, given: Value) -> None:
    """Kind 15 on a state of version 5."""
    slot = (body.step, body.account, body.sequence)
    require(slot == (given.fromStep, 0, 0), "UPGRADE_FILE", f"step, account and sequence {slot}")
    require(given.version == SHARING_VERSION, "UPGRADE_VERSION", f"version {given.version}")
    due_ms = activation_ms(run.ledger, given)
    require(run.clock_ms >= due_ms, "TX_WINDOW_CLOSED", f"upgrade at {run.clock_ms} ms, activation at {due_ms} ms")
    step = max(given.fromStep, first_unopened_step(run))
    run.ledger.extension = initial_extension(step)
    run.act(UPGRADE_IN_FORCE, NOBODY, fromStep=step, untilStep=given.version, transaction=TransactionBody.root(body))


def apply_upgrade(run: Run, body: Value, given: Value) -> None:
    """Kind 15 on a state of version 6: schedules or cancels the next version."""
    ledger = run.ledger
    start_decree(ledger, body)
    schedule = ledger.extension.schedule
    cancels = bool(schedule.pending) and (given.version, given.fromStep) == (SHARING_VERSION, 0)
    if not cancels:
        require(given.version == SHARING_VERSION + 1, "UPGRADE_VERSION", f"version {given.version}")
        earliest = first_unopened_step(run) + 1 + ledger.params.timeLockSteps
        require(given.fromStep >= earliest, "UPGRADE_TIME_LOCK", f"from step {given.fromStep}, earliest {earliest}")
    ledger.extension = ledger.extension.replace(schedule=schedule.replace(pending=() if cancels else (given,)))
    run.act(UPGRADE, NOBODY, fromStep=given.fromStep, untilStep=given.version, transaction=TransactionBody.root(body))


def check_supported(ledger: Ledger, clock_ms: int) -> None:
    """Rejects a block at or after the activation of a pending upgrade."""
    if ledger.extension is None:
        return
    for upgrade in ledger.extension.schedule.pending:
        message = f"protocol version {upgrade.version} is in force: use a newer verifier"
        require(clock_ms < activation_ms(ledger, upgrade), "PROTOCOL_UNSUPPORTED", message)
