"""Signals, finality and the miner set in force (docs/protocol/authorities.md and section 7 of the protocol)."""
from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from .containers import Value
from .errors import Broken, require
from .schema import BASE_VERSION, MINERS, Miner

CHANGE, RECOVERY = b"wattmesh/miner/1", b"wattmesh/recover"
VOTE_DEPTH = 720
ZERO_KEY = bytes(32)

Miners = tuple[Value, ...]


class PendingSet(NamedTuple):
    id: bytes
    height: int
    miners: Miners


class Vote(NamedTuple):
    """An author's newest block. `justified` is the justified height of its parent."""

    height: int
    conflicts: int
    justified: int

    def is_for(self, height: int) -> bool:
        below = self.height - height
        return 1 <= below <= VOTE_DEPTH and not self.conflicts >> (below - 1) & 1


def changed_miners(miners: Miners, old_key: bytes, new_key: bytes, member: int) -> Miners:
    at = next((i for i, miner in enumerate(miners) if miner.key == old_key), len(miners))
    added = () if new_key == ZERO_KEY else (Miner(member=member, key=new_key),)
    return (*miners[:at], *added, *miners[at + 1 :])


def signal_of(body: Value) -> bytes | None:
    tag = bytes(body.conflicts[:16])
    return tag if body.version > BASE_VERSION and tag in (CHANGE, RECOVERY) else None


class MinerSets:
    """The miner sets of one branch. `checkpoints` are the block ids that a recovery may name."""

    def __init__(self, genesis: Value, checkpoints: Iterable[bytes] = ()) -> None:
        self.checkpoints = frozenset(checkpoints)
        self.finality_depth: int = genesis.params.finalityDepth
        self.in_force: Miners = genesis.miners
        self.pending: list[PendingSet] = []
        self.votes: dict[int, Vote] = {}
        self.since = self.justified = self.settled = 0

    def _decreed_after(self, body: Value) -> Miners:
        decreed = self.pending[-1].miners if self.pending else self.in_force
        if signal_of(body) != CHANGE:
            return decreed
        data = body.conflicts
        changed = changed_miners(decreed, data[16:48], data[48:80], int.from_bytes(data[80:84], "little"))
        require(changed != decreed, "BLOCK_MINERS_ROOT", "the change signal changes nothing")
        return changed

    def _recovered(self, body: Value) -> PendingSet | None:
        if signal_of(body) != RECOVERY:
            return None
        for entry in self.pending:
            if entry.id == body.conflicts[16:48]:
                remedy = f"if the regulator signed it, pass --checkpoint {entry.id.hex()}"
                require(entry.id in self.checkpoints, "CHECKPOINT_UNTRUSTED", f"recovery from a checkpoint; {remedy}")
                return entry
        raise Broken("BLOCK_RECOVERY", "the checkpoint is not a pending miner change")

    def authors_of(self, body: Value) -> Miners:
        """Checks the next header's signal and returns the miners that may sign it."""
        recovered = self._recovered(body)
        if body.version > BASE_VERSION:
            root = MINERS.root(self._decreed_after(body))
            require(body.minersRoot == root, "BLOCK_MINERS_ROOT", "not the root of the signalled miner set")
        return self.in_force if recovered is None else recovered.miners

    def _count_votes(self, body: Value) -> None:
        if signal_of(body) is None:
            self.votes[body.author] = Vote(body.height, int.from_bytes(body.conflicts, "little"), self.justified)
        else:
            self.votes.pop(body.author, None)
        votes = [vote for vote in self.votes.values() if vote.height > max(self.settled, body.height - VOTE_DEPTH)]
        quorum = 2 * len(self.in_force) // 3 + 1
        if len(votes) < quorum:
            return
        for height in range(max(self.settled + 1, body.height - 2 * VOTE_DEPTH), body.height):
            supporters = [vote for vote in votes if vote.is_for(height)]
            if len(supporters) >= quorum:
                self.justified = max(self.justified, height)
            if sum(height <= vote.justified for vote in supporters) >= quorum:
                self.settled = height

    def _hand_over(self, entry: PendingSet, height: int) -> None:
        self.in_force, self.since, self.votes = entry.miners, height, {}
        self.pending = [later for later in self.pending if later.height > entry.height]

    def advance(self, block_id: bytes, body: Value) -> None:
        """Appends a valid header to the branch."""
        recovered = self._recovered(body)
        if recovered is not None:
            self.justified = max(self.justified, recovered.height)
            self.settled = max(self.settled, recovered.height)
            self._hand_over(recovered, body.height)
            return
        self._count_votes(body)
        if signal_of(body) == CHANGE:
            self.pending.append(PendingSet(block_id, body.height, self._decreed_after(body)))
        final = min(self.settled, body.height - self.finality_depth)
        if self.pending and final >= max(self.since, self.pending[0].height):
            self._hand_over(self.pending[0], body.height)
