"""Forged postings, amendments and local terms."""
import unittest

from chaincheck.chain_file import Line
from chaincheck.containers import Value
from chaincheck.errors import Broken
from chaincheck.local_terms import check_local_terms
from chaincheck.schema import TREASURY, kind_of
from chaincheck.schema_receipts import PostingReceipt, Receipts

from .support import chain
from .test_tamper_version_6 import verdict, with_payload, with_transactions

NAME = "sharing"


def occurrences(kind: str) -> list[tuple[Line, Value]]:
    return [(line, tx) for line in chain(NAME)[2] for tx in line.block.transactions if kind_of(tx.body) == kind]


class Tampering(unittest.TestCase):
    def test_every_field_of_a_posting_receipt_is_located(self) -> None:
        line, _ = occurrences("post")[0]
        receipts = Receipts.decode(line.receipts)
        *others, last = receipts.actions
        for field in PostingReceipt.types:
            action = last.replace(posting=last.posting.replace(**{field: getattr(last.posting, field) + 1}))
            forged = line._replace(receipts=Receipts.encode(receipts.replace(actions=(*others, action))))
            self.assertIn(f"actions[{len(others)}].posting.{field}:", verdict(NAME, forged))

    def test_invalid_postings(self) -> None:
        (_, earlier), (line, post), _ = occurrences("post")
        for code, changes in (
            ("POSTING_DUPLICATE", {"reference": earlier.body.payload[1].entries[0].reference}),
            ("POSTING_PERIOD", {"untilStep": 30}),
            ("POSTING_RANGE", {"kind": 6, "reference": 0, "amountNanoEur": 10**10 + 1}),
            ("TX_UNKNOWN_ACCOUNT", {"account": TREASURY}),
        ):
            forged = with_payload(post, entries=(post.body.payload[1].entries[0].replace(**changes),))
            self.assertIn(code, verdict(NAME, with_transactions(line, forged)))

    def test_a_member_cannot_set_its_limit_or_amend_another(self) -> None:
        line, declare = occurrences("declare")[0]
        for changes in ({"fields": 16}, {"member": 0}):
            self.assertIn("AMEND_RANGE", verdict(NAME, with_transactions(line, with_payload(declare, **changes))))

    def test_a_replay_in_the_next_block(self) -> None:
        for kind in ("declare", "meter"):
            line, transaction = occurrences(kind)[0]
            self.assertIn("TX_DUPLICATE", verdict(NAME, with_transactions(chain(NAME)[2][line.height], transaction)))

    def test_every_kind_needs_a_signature_and_version_6(self) -> None:
        for kind in ("admitWithLimit", "amend", "post", "declare", "meter"):
            _, transaction = occurrences(kind)[0]
            unsigned = transaction.replace(signatures=(bytes(64),))
            self.assertIn("TX_SIGNATURE", verdict(NAME, with_transactions(chain(NAME)[2][0], unsigned)))
            self.assertIn("TX_VERSION", verdict("upgraded", with_transactions(chain("upgraded")[2][0], transaction)))

    def test_local_terms_out_of_range(self) -> None:
        terms = chain(NAME)[0].policy.tariff.local
        calendar = terms.calendar
        for changes in (
            {"currency": b"usd"},
            {"buyIndexBps": 1_000_001},
            {"calendar": calendar.replace(offsets=calendar.offsets[::-1])},
            {"calendar": calendar.replace(holidays=(calendar.untilDay,))},
        ):
            with self.assertRaisesRegex(Broken, "POLICY_RANGE"):
                check_local_terms(terms.replace(**changes))
