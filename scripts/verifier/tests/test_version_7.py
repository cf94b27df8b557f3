"""Version 7: golden vectors, and the chain of make-sharing-chain.ts --seven."""
import unittest

from chaincheck.errors import Broken
from chaincheck.genesis import check_genesis, genesis_block
from chaincheck.incentives import apply_announce
from chaincheck.ledger import Ledger, Run
from chaincheck.postings import check_entry
from chaincheck.schema import KINDS, AnnouncedStep, Genesis, Header, Posting, TransactionBody
from chaincheck.schema_receipts import Receipts, SettledIncentives
from chaincheck.schema_state import Balance, StateExtension

from .support import DATA, chain, vector
from .test_chains import run

VECTORS = vector("version-7")
GENESIS = Genesis.from_json(VECTORS["genesis"]["value"])


class Vectors(unittest.TestCase):
    def test_bytes_and_roots(self) -> None:
        types = {
            "genesis": Genesis, "genesisHeader": Header, "announce": TransactionBody, "receipts": Receipts,
            "stateExtension": StateExtension,
        }
        for name, entry in VECTORS.items():
            value = types[name].from_json(entry["value"])
            self.assertEqual(types[name].encode(value).hex(), entry["bytes"], name)
            self.assertEqual(types[name].root(value).hex(), entry["root"], name)
            self.assertEqual(types[name].decode(bytes.fromhex(entry["bytes"])), value)

    def test_genesis_block(self) -> None:
        header = Header.from_json(VECTORS["genesisHeader"]["value"])
        self.assertEqual(genesis_block(GENESIS, header.nonce)[0], header)


class Rules(unittest.TestCase):
    def test_pricing_terms_need_version_7(self) -> None:
        check_genesis(GENESIS)
        with self.assertRaisesRegex(Broken, "GENESIS_VERSION"):
            check_genesis(GENESIS.replace(version=6))

    def test_large_system_totals_are_offset(self) -> None:
        ledger = Ledger(GENESIS)
        ledger.systemBalances[0] = Balance(creditNanoEur=2**60 + 5, debitNanoEur=2**60)
        ledger.systemBalances[1] = kept = Balance(creditNanoEur=2**61, debitNanoEur=2**60 - 1)
        ledger.offset_system_totals()
        self.assertEqual(ledger.systemBalances[:2], [Balance(creditNanoEur=5), kept])

    def test_postings_keep_a_members_totals_in_range(self) -> None:
        ledger = Ledger(GENESIS)
        ledger.accounts[0] = ledger.accounts[0].replace(creditNanoEur=2**62, debitNanoEur=2**62 - 10)
        earlier = (Posting(amountNanoEur=4, reference=1),)
        check_entry(ledger, Posting(amountNanoEur=6, reference=2), earlier)
        with self.assertRaisesRegex(Broken, "POSTING_RANGE"):
            check_entry(ledger, Posting(amountNanoEur=7, reference=2), earlier)

    def test_announcements_out_of_range(self) -> None:
        def announce(*steps: int, levy: int = 400_000_000) -> None:
            entries = tuple(AnnouncedStep(step=step, importLevyMicroEurPerKwh=levy) for step in steps)
            payload, ledger = KINDS["announce"](entries=entries), Ledger(GENESIS)
            # Step 0 has just opened for orders.
            clock_ms = ledger.start_ms(0) - ledger.params.orderWindowMs
            apply_announce(Run(ledger, clock_ms, 1, 0), TransactionBody(payload=(22, payload)), payload)

        last = 2 * 86_400_000 // GENESIS.params.stepNominalMs
        announce(1, last)
        for steps in ((), (0,), (last + 1,), (2, 2)):
            with self.subTest(steps), self.assertRaisesRegex(Broken, "INCENTIVE_STEP"):
                announce(*steps)
        with self.assertRaisesRegex(Broken, "INCENTIVE_RANGE"):
            announce(1, levy=400_000_001)


class Chain(unittest.TestCase):
    def test_every_rule_holds(self) -> None:
        code, result = run(str(DATA / "version-7.jsonl.gz"))
        self.assertEqual((code, result["failure"], result["tip"]["height"]), (0, None, 44))

    def test_the_chain_exercises_the_rules(self) -> None:
        blocks = chain("version-7")[2]
        self.assertEqual({line.block.signedHeader.header.body.version for line in blocks}, {6, 7})
        receipts = [Receipts.decode(line.receipts) for line in blocks]
        lines = [line for entry in receipts for line in entry.settlements]
        levied = [line for line in lines if line.incentives]
        for field in SettledIncentives.types:
            self.assertTrue(any(getattr(line.incentives, field) for line in levied), field)
        self.assertEqual({line.sharing.metering for line in levied}, {0, 1, 2})
        self.assertTrue(any(line.sharing.sellMicroEurPerKwh > line.sharing.buyMicroEurPerKwh for line in lines))
        self.assertEqual(max(line.sharing.buyMicroEurPerKwh for line in lines), 1_000_000_000)
        self.assertLessEqual({0, 1, 3}, {clearing.staleFlags for entry in receipts for clearing in entry.clearings})
