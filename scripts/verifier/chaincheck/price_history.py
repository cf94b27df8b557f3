"""What the chain remembers of prices, and usual values (section 11.2 of the protocol)."""
from __future__ import annotations

from collections.abc import Callable
from functools import lru_cache

from .containers import Value
from .genesis import DAY_MS
from .ledger import Ledger
from .prices import HOUR_MS, calendar_ms, local_time, scaled, utc
from .schema_receipts import PriceRow

UNSET = -(1 << 31)

Known = Callable[[int], int | None]


@lru_cache(maxsize=1024)
def decay(factor_bps: int, steps: int) -> int:
    """f(b, h): a factor applied again and again, in basis points."""
    value = 10_000
    for _ in range(steps):
        value = scaled(value, factor_bps)
    return value


class History:
    """Rows of settled steps and books of cleared ones, up to the settled step."""

    def __init__(self, ledger: Ledger, settled: int) -> None:
        self.ledger = ledger
        self.params = ledger.params.prediction
        self.settled = settled
        self.per_day = DAY_MS // ledger.params.stepNominalMs
        self.ring = (self.params.windowDays + 1) * self.per_day

    def row(self, step: int) -> Value | None:
        """The row of a step; None: it is not known."""
        rows = self.ledger.prediction.rows
        place = step % self.ring
        found = rows[place] if step >= 0 and place < len(rows) else None
        return found if found is not None and found.stepPlus1 == step + 1 else None

    def put_row(self, row: Value) -> None:
        """Writes the row of the settled step."""
        rows = list(self.ledger.prediction.rows)
        place = (row.stepPlus1 - 1) % self.ring
        rows += [PriceRow()] * (place + 1 - len(rows))
        rows[place] = row
        self.ledger.prediction = self.ledger.prediction.replace(rows=tuple(rows))

    def _seen(self, step: int, name: str) -> int | None:
        if step <= self.settled:
            row = self.row(step)
            return None if row is None else getattr(row, name)
        book = self.ledger.book(step)
        was_cleared = step < self.ledger.market.nextToClear and book.observedMicroEurPerKwh != UNSET
        return getattr(book, name) if was_cleared else None

    def observed(self, step: int) -> int | None:
        """Observed price of a step, microEUR per kWh."""
        return self._seen(step, "observedMicroEurPerKwh")

    def temperature(self, step: int) -> int | None:
        """Temperature of a step, hundredths of a degree."""
        return self._seen(step, "temperatureCentiC")

    def share(self, step: int) -> int | None:
        """Share of a step; None where it is 0, too."""
        row = self.row(step)
        return None if row is None or row.shareBps == 0 else row.shareBps

    def demand(self, step: int) -> int | None:
        """Demand of a step, Wh."""
        row = self.row(step)
        return None if row is None else row.demandWh

    def is_weekend(self, step: int) -> bool:
        """Whether a step is on a Saturday or Sunday, by the local terms or else at UTC+1."""
        instant, terms = calendar_ms(self.ledger.params, step), self.ledger.policy.tariff.local
        return (utc(instant + HOUR_MS) if terms is None else local_time(instant, terms)).weekday() >= 5

    def usual(self, known: Known, step: int, until: int, prior: int) -> int:
        """Usual value of a quantity for a step, known up to `until`, with a prior; rounded down."""
        days = max(1, -(-(step - until) // self.per_day))
        weight, kind = 10_000, self.is_weekend(step)
        total, weights = prior * self.params.priorBps, self.params.priorBps
        for day in range(self.params.windowDays):
            then = step - (days + day) * self.per_day
            value = known(then) if then >= 0 else None
            if value is not None:
                same = self.is_weekend(then) == kind
                of = weight if same else scaled(weight, self.params.otherKindBps)
                total += value * of
                weights += of
            weight = scaled(weight, self.params.dayDecayBps)
        return total // weights
