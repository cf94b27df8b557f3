"""The golden vectors of the protocol (section 14)."""
import unittest

from chaincheck import ed25519
from chaincheck.genesis import check_genesis, genesis_block, genesis_state
from chaincheck.headers import FLOOR_TARGET, Link, market_clock_ms, next_target, signing_message, work_of
from chaincheck.schema import MINERS, Genesis, Header, HeaderBody, SignedHeader, Transaction, TransactionBody
from chaincheck.schema_receipts import Receipts
from chaincheck.schema_state import State

from .support import vector


class Vectors(unittest.TestCase):
    def test_mixed_order_signatures(self):
        for entry in vector("mixed-order"):
            given = (bytes.fromhex(entry[field]) for field in ("publicKey", "message", "signature"))
            self.assertEqual(ed25519.verify(*given), entry["valid"], entry["name"])

    def test_headers(self):
        for entry in vector("header"):
            header = Header.from_json(entry["header"])
            self.assertEqual(Header.encode(header).hex(), entry["bytes"])
            self.assertEqual(HeaderBody.root(header.body).hex(), entry["bodyRoot"])
            self.assertEqual(Header.root(header).hex(), entry["blockId"])
            self.assertEqual(Header.decode(bytes.fromhex(entry["bytes"])), header)

    def test_signed_header(self):
        entry, genesis_root = vector("signed-header"), vector("header")[0]["genesisRoot"]
        signed = SignedHeader.from_json(entry["signedHeader"])
        message = signing_message("header", bytes.fromhex(genesis_root), Header.root(signed.header))
        self.assertEqual(SignedHeader.encode(signed).hex(), entry["bytes"])
        self.assertTrue(ed25519.verify(bytes.fromhex(entry["publicKey"]), message, signed.signature))

    def test_transactions_of_every_kind(self):
        entries = vector("transactions")
        self.assertEqual(len({entry["kind"] for entry in entries}), 15)
        for entry in entries:
            with self.subTest(entry["kind"]):
                self.check_transaction(entry)

    def check_transaction(self, entry):
        transaction = Transaction.from_json(entry["transaction"])
        self.assertEqual(Transaction.encode(transaction).hex(), entry["bytes"])
        self.assertEqual(Transaction.root(transaction).hex(), entry["id"])
        self.assertEqual(Transaction.decode(bytes.fromhex(entry["bytes"])), transaction)
        domain = "reading" if entry["kind"] == "reading" else "transaction"
        root = TransactionBody.root(transaction.body)
        message = signing_message(domain, bytes.fromhex(entry["genesisRoot"]), root)
        self.assertEqual(message.hex(), entry["signingMessage"])
        key = bytes.fromhex(entry["publicKey"])
        self.assertTrue(ed25519.verify(key, message, transaction.signatures[0]))
        self.assertFalse(ed25519.verify(key, message[:-1] + bytes([message[-1] ^ 1]), transaction.signatures[0]))

    def test_receipts(self):
        for entry in vector("receipts"):
            receipts = Receipts.from_json(entry["receipts"])
            self.assertEqual(Receipts.encode(receipts).hex(), entry["bytes"])
            self.assertEqual(Receipts.root(receipts).hex(), entry["receiptsRoot"])
            self.assertEqual(Receipts.decode(bytes.fromhex(entry["bytes"])), receipts)

    def test_genesis(self):
        entry = vector("genesis")
        genesis = Genesis.from_json(entry["document"]["genesis"])
        check_genesis(genesis)
        self.assertEqual(Genesis.encode(genesis).hex(), entry["bytes"])
        self.assertEqual(Genesis.root(genesis).hex(), entry["genesisRoot"])
        self.assertEqual(State.root(State()).hex(), entry["emptyStateRoot"])
        self.assertEqual(State.root(genesis_state(genesis)).hex(), entry["stateRoot"])
        self.assertEqual(MINERS.root(genesis.miners).hex(), entry["minersRoot"])
        _, link = genesis_block(genesis, bytes.fromhex(entry["document"]["nonce"]))
        self.assertEqual(link.id.hex(), entry["blockId"])

    def test_targets(self):
        for run in vector("retarget"):
            parent, newest, now = None, Link(b"", 0, 0, FLOOR_TARGET, 0), 0
            for block in run["blocks"]:
                target = next_target(run["spacingMs"], newest, parent)
                self.assertEqual(target, int(block["target"]), block["height"])
                now += block["elapsedMs"]
                parent, newest = newest, Link(b"", block["height"], now, target, 0)

    def test_work_and_clock(self):
        for entry in vector("work"):
            self.assertEqual(work_of(int(entry["target"])), int(entry["work"]))
        for entry in vector("market-clock"):
            self.assertEqual(market_clock_ms(entry["timestampsMs"]), entry["clockMs"])


if __name__ == "__main__":
    unittest.main()
