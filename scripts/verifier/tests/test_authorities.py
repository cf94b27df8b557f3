"""Changing miners, oracles and regulators, on the chain of make-authorities-chain.ts."""
import unittest

from chaincheck.chain_file import Line
from chaincheck.errors import Broken
from chaincheck.genesis import check_genesis
from chaincheck.miner_sets import RECOVERY, ZERO_KEY, MinerSets
from chaincheck.schema import Genesis, Header

from .support import DATA, chain, failure_of, with_body
from .test_chains import run
from .test_tamper_version_6 import verdict, with_payload, with_transactions

NAME = "authorities"
GENESIS, _, LINES = chain(NAME)
HEADERS = [line.block.signedHeader.header for line in LINES]
CHECKPOINT = Header.root(HEADERS[84 - 1])


def block(height: int) -> Line:
    return LINES[height - 1]


class Chain(unittest.TestCase):
    def test_a_recovery_needs_its_checkpoint(self) -> None:
        path = str(DATA / f"{NAME}.jsonl.gz")
        code, result = run(path, "--checkpoint", Header.root(HEADERS[83 - 1]).hex())
        self.assertEqual((code, result["failure"]["code"], result["tip"]["height"]), (7, "CHECKPOINT_UNTRUSTED", 94))
        code, result = run(path, "--checkpoint", CHECKPOINT.hex())
        self.assertEqual((code, result["tip"]["height"]), (0, 125))

    def test_handovers_match_those_that_the_generator_prints(self) -> None:
        sets, handovers = MinerSets(GENESIS, [CHECKPOINT]), {}
        for header in HEADERS:
            sets.advance(Header.root(header), header.body)
            handovers.setdefault(sets.since, sets.settled)
        self.assertEqual(handovers, {0: 0, 20: 5, 36: 20, 56: 36, 95: 84, 117: 102})

    def test_members_only_is_part_of_the_genesis_root(self) -> None:
        absent, public = (Genesis.root(GENESIS.replace(membersOnly=value)) for value in (None, False))
        self.assertEqual(absent, public)
        self.assertNotEqual(Genesis.root(GENESIS), public)

    def test_spacing_limits(self) -> None:
        slow = GENESIS.replace(params=GENESIS.params.replace(spacingMs=60_001))
        for genesis in (slow, GENESIS.replace(version=None, membersOnly=None)):
            with self.assertRaisesRegex(Broken, "GENESIS_SPACING"):
                check_genesis(genesis)


class Tampering(unittest.TestCase):
    def test_authors_outside_the_set_in_force(self) -> None:
        for height, author in ((20, 10), (37, 0), (94, 14)):
            self.assertIn("(BLOCK_AUTHOR)", verdict(NAME, with_body(block(height), author=author)))

    def test_a_decree_and_its_signal_need_each_other(self) -> None:
        before, change = HEADERS[0].body, HEADERS[1].body
        for line in (
            with_body(block(2), conflicts=bytes(90)),
            with_body(block(2), conflicts=bytes(90), minersRoot=before.minersRoot),
            with_body(block(1), conflicts=change.conflicts, minersRoot=change.minersRoot),
        ):
            self.assertIn("BLOCK_MINERS_ROOT", verdict(NAME, line))

    def test_a_recovery_of_a_set_already_in_force(self) -> None:
        signal = (RECOVERY + Header.root(HEADERS[1])).ljust(90, b"\0")
        self.assertIn("BLOCK_RECOVERY", verdict(NAME, with_body(block(37), conflicts=signal)))

    def test_a_removed_regulator_or_oracle_cannot_sign(self) -> None:
        for old in (block(6).block.transactions[-1], block(1).block.transactions[0]):
            line = block(94)._replace(block=block(94).block.replace(transactions=(old,)))
            self.assertRegex(str(failure_of(NAME, line)), "transaction 0: .*signature")

    def test_invalid_changes(self) -> None:
        miner = GENESIS.miners[0].key
        for code, changes in (
            ("AUTHORITY_FORM", {"role": 3}),
            ("AUTHORITY_UNKNOWN", {"oldKey": GENESIS.oracles[0]}),
            ("AUTHORITY_DUPLICATE", {"newKey": miner}),
            ("AUTHORITY_DUPLICATE", {"member": 3}),
            ("AUTHORITY_COUNT", {"oldKey": miner, "newKey": ZERO_KEY, "member": 0}),
            ("AUTHORITY_THRESHOLD", {"role": 2, "member": 0, "threshold": 3}),
            ("TX_UNKNOWN_ACCOUNT", {"member": 15}),
        ):
            forged = with_payload(block(2).block.transactions[-1], **changes)
            self.assertIn(code, verdict(NAME, with_transactions(block(2), forged)))

    def test_two_miner_changes_in_one_block(self) -> None:
        decrees = (block(height).block.transactions[-1] for height in (2, 3))
        self.assertIn("AUTHORITY_BUSY", verdict(NAME, with_transactions(block(2), *decrees)))
