"""Verification of a chain, block by block: header, body, execution, receipts, books, proofs."""
from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from .bodies import check_signatures
from .books import Books
from .chain_file import Line
from .containers import Value
from .errors import Broken
from .execution import execute
from .genesis import check_genesis, genesis_block
from .headers import Link, check_header, market_clock_ms, work_of
from .ledger import Ledger
from .miner_sets import MinerSets
from .proofs import check_proofs, trees_of
from .schema import AGGREGATOR, TRANSACTIONS
from .stated import check_receipts
from .upgrades import check_supported


@dataclass
class Totals:
    """What has been checked so far."""

    blocks: int = 0
    transactions: int = 0
    signatures: int = 0
    trades: int = 0
    steps_settled: int = 0
    predictions: int = 0
    proofs: int = 0
    traded_wh: int = 0
    work: int = 0
    without_receipts: int = 0


@contextmanager
def located(where: str) -> Iterator[None]:
    """Puts the place in front of whatever is found inside."""
    try:
        yield
    except Broken as broken:
        raise broken.at(where) from None
    except OverflowError as error:
        raise Broken("LEDGER_OVERFLOW", str(error), where) from None


class Verifier:
    """A chain being verified; `take` goes on by one block. Raises `Broken` at the first rule that is broken."""

    def __init__(
        self, genesis: Value, nonce: bytes, development: bool = True, checkpoints: Iterable[bytes] = ()
    ) -> None:
        with located("genesis"):
            check_genesis(genesis, development)
            _, link = genesis_block(genesis, nonce)
        self.genesis = genesis
        self.ledger = Ledger(genesis)
        self.books = Books(genesis)
        self.path: list[Link] = [link]
        self.miner_sets = MinerSets(genesis, checkpoints)
        self.totals = Totals()

    def _find_forged(self, line: Line) -> str:
        """Names the transaction that does not verify, for a body that is not the header's."""
        for i, transaction in enumerate(line.block.transactions):
            try:
                check_signatures(self.ledger, transaction)
            except Broken as broken:
                return f"; transaction {i}: {broken.message}"
        return ""

    def _check_body(self, line: Line) -> None:
        stated = line.block.signedHeader.header.body.transactionsRoot
        found = TRANSACTIONS.root(line.block.transactions)
        if found != stated:
            hint = self._find_forged(line)
            raise Broken("BLOCK_BODY", f"the transactions are not those of the header{hint}")

    def _check_books(self, line: Line, receipts: Value) -> None:
        header = line.block.signedHeader.header
        self.books.take(header.body.author, line.block.transactions, receipts)
        ledger = self.ledger
        accounts = [*range(len(ledger.accounts)), *range(AGGREGATOR, AGGREGATOR + 4)]
        self.books.compare({account: ledger.balance(account) for account in accounts})
        trees = trees_of(line.block.transactions, receipts, ledger.value())
        self.totals.proofs += check_proofs(header, trees)

    def take(self, line: Line) -> None:
        """Verifies one block and counts it."""
        where, signed = f"block {line.height}", line.block.signedHeader
        clock_ms = market_clock_ms([entry.timestamp_ms for entry in self.path[-5:]])
        with located(f"{where}, header"):
            check_supported(self.ledger, clock_ms)
            link = check_header(self.genesis, self.ledger.genesis_root, signed, self.path, self.miner_sets)
        with located(f"{where}, body"):
            self._check_body(line)
            receipts = execute(self.ledger, line, clock_ms)
        with located(f"{where}, receipts"):
            if line.receipts is not None:
                check_receipts(receipts, line.receipts)
            self._check_books(line, receipts)
        self.path.append(link)
        self.miner_sets.advance(link.id, signed.header.body)
        self._count(line, receipts)

    def _count(self, line: Line, receipts: Value) -> None:
        totals, transactions = self.totals, line.block.transactions
        totals.blocks += 1
        totals.transactions += len(transactions)
        totals.signatures += 1 + sum(len(transaction.signatures) for transaction in transactions)
        totals.trades += len(receipts.trades)
        totals.steps_settled += len(receipts.predictionInputs)
        totals.predictions += len(receipts.predictions)
        totals.traded_wh += sum(clearing.tradedWh for clearing in receipts.clearings)
        totals.work += work_of(line.block.signedHeader.header.body.target)
        totals.without_receipts += line.receipts is None


def verify_blocks(verifier: Verifier, lines: Iterator[Line], on_block: Callable[[int], None]) -> None:
    """Takes all blocks; `on_block` hears of each height."""
    for line in lines:
        verifier.take(line)
        on_block(line.height)
