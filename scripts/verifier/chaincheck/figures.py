"""Figures of the price prediction: prices paid, errors, ratios, factors of tables (section 11.2 of the protocol)."""
from __future__ import annotations

from typing import TYPE_CHECKING

from .containers import Value
from .prices import clamp

if TYPE_CHECKING:
    from .settlement import Settled

MOST_PRICE = 1_000_000_000
MOST_RATIO = 1_000_000


def paid_price(paid: int, bought: int) -> int | None:
    """Price of what was bought, rounded down; None without a purchase."""
    return clamp(paid // bought, -MOST_PRICE, MOST_PRICE) if bought > 0 else None


def error_bps(predicted: int, paid: int) -> int:
    """error(p, x) in basis points."""
    return min(10_000, abs(predicted - paid) * 10_000 // max(abs(paid), 10_000))


def ratio(a: int, b: int) -> int:
    """a as a share of b in basis points, clamped."""
    return clamp(a * 10_000 // b, 0, MOST_RATIO) if b > 0 else 10_000


def banded(bands: tuple[Value, ...], value: int) -> int:
    """Factor of the last band whose `from` is at most the value."""
    fitting = [band.factorBps for band in bands if getattr(band, "from") <= value]
    return fitting[-1] if fitting else 10_000


def listed(factors: tuple[int, ...], index: int) -> int:
    """Factor at an index."""
    return factors[index] if index < len(factors) else 10_000


def member_paid(entry: "Settled") -> tuple[int, int]:
    """What a member paid for the step, nanoEUR, and bought, Wh."""
    position, sharing = entry.position, entry.sharing
    pool = 0 if sharing is None else sharing.nettedBoughtWh * sharing.poolMicroEurPerKwh + sharing.chargesNanoEur
    return (
        position.paidNanoEur - position.returnedNanoEur + entry.grid_paid + pool,
        position.boughtWh + entry.need,
    )
