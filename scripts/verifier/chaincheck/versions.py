"""Protocol versions of a genesis, a state and a step (section 16.2 of the protocol)."""
from __future__ import annotations

from .containers import Value
from .schema import BASE_VERSION, SHARING_VERSION, Upgrade
from .schema_state import StateExtension, VersionSchedule


def state_version(extension: Value | None) -> int:
    """Version of the state that has this extension."""
    return BASE_VERSION if extension is None else int(extension.schedule.activated[-1].version)


def has_sharing(extension: Value | None, step: int) -> bool:
    """Whether a step clears and settles under version 6."""
    return extension is not None and any(entry.fromStep <= step for entry in extension.schedule.activated)


def initial_extension(from_step: int) -> Value:
    """What the upgrade to version 6 adds to a state."""
    activated = Upgrade(version=SHARING_VERSION, fromStep=from_step)
    return StateExtension(schedule=VersionSchedule(activated=(activated,)))
