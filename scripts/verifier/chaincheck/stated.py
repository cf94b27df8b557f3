"""Receipts that an exported file states, compared with those that an execution makes."""
from __future__ import annotations

from typing import Any

from .containers import Value
from .errors import Broken
from .schema_receipts import Receipts
from .ssz import Malformed


def difference(ours: Any, theirs: Any, name: str = "") -> str:
    """Path of the first field in which two values differ."""
    if isinstance(ours, Value) and isinstance(theirs, Value):
        for field in ours._fields:
            if getattr(ours, field) != getattr(theirs, field):
                return difference(getattr(ours, field), getattr(theirs, field), f"{name}.{field}".lstrip("."))
    if isinstance(ours, tuple) and isinstance(theirs, tuple):
        for i, (a, b) in enumerate(zip(ours, theirs)):
            if a != b:
                return difference(a, b, f"{name}[{i}]")
        return f"{name}: {len(theirs)} entries instead of {len(ours)}"
    shown = [value.hex() if isinstance(value, bytes) else value for value in (theirs, ours)]
    return f"{name}: {shown[0]} instead of {shown[1]}"


def check_receipts(made: Value, stated: bytes) -> None:
    """The receipts of the file must be those of the execution. Raises `Broken` with the field that differs."""
    if Receipts.encode(made) == stated:
        return
    try:
        given = Receipts.decode(stated)
    except Malformed as error:
        raise Broken("RECEIPTS_MALFORMED", str(error)) from None
    raise Broken("RECEIPTS_FILE", difference(made, given))


def root_hint(made: Value, stated: bytes | None, root: bytes) -> str:
    """Where the execution leaves the receipts of a header, if the file has those that the header commits to."""
    try:
        given = None if stated is None else Receipts.decode(stated)
    except Malformed:
        return ""
    return f"; {difference(given, made)}" if given is not None and Receipts.root(given) == root else ""
