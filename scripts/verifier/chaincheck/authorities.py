"""The `authority` transaction (docs/protocol/authorities.md)."""
from __future__ import annotations

from . import ed25519
from .containers import Value
from .decrees import start_decree
from .errors import require
from .ledger import Ledger, Run
from .miner_sets import ZERO_KEY, changed_miners
from .schema import NOBODY, TransactionBody
from .trading import check_active

MINER, ORACLE, REGULATOR = range(3)
MINER_CHANGE = 14
KEY_COUNTS = ((10, 1024), (3, 16), (1, 16))


def check_change(ledger: Ledger, change: Value) -> None:
    """The checks that all roles share."""
    removes, adds = change.oldKey != ZERO_KEY, change.newKey != ZERO_KEY
    is_well_formed = (
        change.role <= REGULATOR
        and (change.member == 0 or (change.role == MINER and adds))
        and (change.role == REGULATOR or (change.threshold == 0 and (adds or removes)))
    )
    require(is_well_formed, "AUTHORITY_FORM", "the fields do not fit the role")
    current = ledger.authorities()
    by_role = [miner.key for miner in ledger.miners], current.oracles, current.regulators
    keys = [key for key in by_role[change.role] if key != ZERO_KEY]
    require(not removes or change.oldKey in keys, "AUTHORITY_UNKNOWN", "the old key is not listed")
    require(not adds or ed25519.is_acceptable_key(change.newKey), "REGISTER_KEY", "the new key is not acceptable")
    require(change.newKey not in keys, "AUTHORITY_DUPLICATE", "the new key is already listed")
    count, (least, most) = len(keys) + adds - removes, KEY_COUNTS[change.role]
    require(min(least, len(keys)) <= count <= most, "AUTHORITY_COUNT", f"{count} keys")


def change_miner(run: Run, change: Value) -> int:
    """Returns the member of the action."""
    ledger, adds = run.ledger, change.newKey != ZERO_KEY
    is_first = all(action.kind != MINER_CHANGE for action in run.made.actions)
    require(is_first, "AUTHORITY_BUSY", "a second miner change in one block")
    if adds:
        has_seat = any(miner.member == change.member and miner.key != change.oldKey for miner in ledger.miners)
        require(not has_seat, "AUTHORITY_DUPLICATE", f"member {change.member} is already a miner")
        check_active(ledger, change.member)
    removed = next((miner.member for miner in ledger.miners if miner.key == change.oldKey), NOBODY)
    ledger.miners = changed_miners(ledger.miners, change.oldKey, change.newKey, change.member)
    ledger.offences = [offence for offence in ledger.offences if offence.author != removed]
    return int(change.member if adds else removed)


def changed_authorities(current: Value, change: Value) -> Value:
    keys = current.oracles if change.role == ORACLE else current.regulators
    at = keys.index(change.oldKey) if change.oldKey in keys else len(keys)
    keys = (*keys[:at], change.newKey, *keys[at + 1 :])
    if change.role == ORACLE:
        return current.replace(oracles=keys)
    keys = tuple(key for key in keys if key != ZERO_KEY)
    require(1 <= change.threshold <= min(len(keys), 4), "AUTHORITY_THRESHOLD", f"{change.threshold} of {len(keys)}")
    return current.replace(regulators=keys, regulatorThreshold=change.threshold)


def apply_authority(run: Run, body: Value, change: Value) -> None:
    ledger, member = run.ledger, NOBODY
    start_decree(ledger, body)
    require(ledger.extension is not None, "TX_VERSION", "authority changes need version 6")
    check_change(ledger, change)
    if change.role == MINER:
        member = change_miner(run, change)
    else:
        ledger.extension = ledger.extension.replace(authorities=changed_authorities(ledger.authorities(), change))
    run.act(MINER_CHANGE + change.role, member, transaction=TransactionBody.root(body))
