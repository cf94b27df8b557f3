"""What the tests share: vectors of the protocol, chains, and forged copies of them."""
from __future__ import annotations

import gzip
import json
from copy import deepcopy
from functools import lru_cache
from pathlib import Path
from typing import Any

from chaincheck.chain_file import Line, read_blocks, read_head
from chaincheck.containers import Value
from chaincheck.errors import Broken
from chaincheck.schema import Header
from chaincheck.verification import Verifier

HERE = Path(__file__).parent
VECTORS = HERE.parents[2] / "node" / "chain" / "protocol" / "vectors"
DATA = HERE / "data"


def vector(name: str) -> Any:
    """A file of golden vectors."""
    return json.loads((VECTORS / f"{name}.json").read_text())


@lru_cache(maxsize=8)
def chain(name: str) -> tuple[Value, bytes, tuple[Line, ...]]:
    """Genesis, nonce and blocks of a chain in the data folder."""
    with gzip.open(DATA / f"{name}.jsonl.gz", "rt", encoding="utf-8") as file:
        genesis, nonce = read_head(file)
        return genesis, nonce, tuple(read_blocks(file))


@lru_cache(maxsize=8)
def _verified(name: str, until: int) -> Verifier:
    genesis, nonce, lines = chain(name)
    verifier = Verifier(genesis, nonce)
    for line in lines[:until]:
        verifier.take(line)
    return verifier


def failure_of(name: str, line: Line) -> Broken | None:
    """What the verifier finds in a block that takes the place of the one at its height; None: nothing."""
    verifier = deepcopy(_verified(name, line.height - 1))
    try:
        verifier.take(line)
    except Broken as broken:
        return broken
    return None


def with_body(line: Line, **changes: Any) -> Line:
    """The block with other fields in its header, without work or signature for them."""
    signed = line.block.signedHeader
    header = signed.header.replace(body=signed.header.body.replace(**changes))
    return line._replace(block=line.block.replace(signedHeader=signed.replace(header=header)))


def mined(line: Line) -> Line:
    """The block with a nonce that meets its target."""
    signed = line.block.signedHeader
    header, number = signed.header, 0
    while int.from_bytes(Header.root(header), "big") > header.body.target:
        number += 1
        header = header.replace(nonce=number.to_bytes(32, "big"))
    return line._replace(block=line.block.replace(signedHeader=signed.replace(header=header)))
