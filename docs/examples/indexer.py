"""Copies a node's trades and balances into SQLite. Usage: python3 indexer.py HOST:PORT DATABASE"""

import json
import os
import sqlite3
import sys
import time
from contextlib import closing
from http.client import HTTPConnection, HTTPException
from typing import Any

HEADERS = {"content-type": "application/json"}
if key := os.environ.get("WATTMESH_READ_KEY"):
    HEADERS["authorization"] = f"Bearer {key.strip()}"

TABLES = """
CREATE TABLE IF NOT EXISTS blocks (height INTEGER PRIMARY KEY, hash);
CREATE TABLE IF NOT EXISTS trades (id PRIMARY KEY, height, kind, seller, buyer, wh);
CREATE TABLE IF NOT EXISTS changes (height, account, nano_eur, PRIMARY KEY (height, account));
CREATE TABLE IF NOT EXISTS balances (account PRIMARY KEY, nano_eur);
"""
ADD_TO_BALANCE = """
INSERT INTO balances VALUES (?, ?) ON CONFLICT DO UPDATE SET nano_eur = nano_eur + excluded.nano_eur
"""
SYSTEM_ACCOUNTS = {
    "aggregator": "aggregatorNanoEur",
    "network-operator": "networkOperatorNanoEur",
    "fund": "fundNanoEur",
    "treasury": "treasuryNanoEur",
}


def call(method: str, params: dict[str, Any]) -> Any:
    body = json.dumps({"jsonrpc": "2.0", "id": 1, "method": method, "params": params})
    with closing(HTTPConnection(sys.argv[1], timeout=30)) as node:
        node.request("POST", "/", body, HEADERS)
        answer = json.load(node.getresponse())
    if "error" in answer:
        raise RuntimeError(answer["error"]["message"])
    return answer["result"]


def add_block(db: sqlite3.Connection, block_hash: str) -> None:
    block = call("chain_getBlock", {"hash": block_hash, "balanceChanges": True})
    db.execute("INSERT INTO blocks VALUES (:height, :hash)", block)

    for trade in block["receipts"]["trades"]:
        row = {**trade, "height": block["height"]}
        db.execute("INSERT INTO trades VALUES (:id, :height, :kind, :seller, :buyer, :energyWh)", row)

    for change in block["balanceChanges"]:
        amount = int(change["amountNanoEur"])
        db.execute("INSERT INTO changes VALUES (?, ?, ?)", [block["height"], change["account"], amount])
        db.execute(ADD_TO_BALANCE, [change["account"], amount])


def undo_block(db: sqlite3.Connection, height: int) -> None:
    undone = db.execute("DELETE FROM changes WHERE height = ? RETURNING account, -nano_eur", [height])
    db.executemany(ADD_TO_BALANCE, undone.fetchall())
    db.execute("DELETE FROM trades WHERE height = ?", [height])
    db.execute("DELETE FROM blocks WHERE height = ?", [height])
    print("undid block", height, flush=True)


def advance(db: sqlite3.Connection) -> bool:
    """Undoes one block, or adds a page of them. Returns whether anything changed."""
    height, stored = db.execute("SELECT coalesce(max(height), 0), hash FROM blocks").fetchone()
    page = call("chain_getBlocks", {"from": height, "order": "asc"})["items"]

    if stored and (not page or page[0]["hash"] != stored):
        undo_block(db, height)
        return True

    new_blocks = page[1:] if stored else page
    for block in new_blocks:
        add_block(db, block["hash"])
    return len(new_blocks) > 0


def check(db: sqlite3.Connection, height: int, tip: str) -> bool:
    """Exits if a balance differs from the node's. Returns False if the node has moved on meanwhile."""
    kpis = call("community_getKpis", {})
    pages = [call("prosumer_list", {})]
    while cursor := pages[-1]["nextCursor"]:
        pages.append(call("prosumer_list", {"cursor": cursor}))
    if any(answer["asOf"]["hash"] != tip for answer in [kpis, *pages]):
        return False

    expected = {account: kpis["balances"][field] for account, field in SYSTEM_ACCOUNTS.items()}
    expected |= {member["id"]: member["balanceNanoEur"] for page in pages for member in page["items"]}
    own = dict(db.execute("SELECT account, nano_eur FROM balances"))
    for account, amount in expected.items():
        if own.get(account, 0) != int(amount):
            sys.exit(f"block {height}: {account} has {own.get(account, 0)} here, and {amount} on the node")

    print(f"block {height}: {len(expected)} balances match the node", flush=True)
    return True


db = sqlite3.connect(sys.argv[2])
db.executescript(TABLES)
checked = None
while True:
    try:
        while advance(db):
            db.commit()

        height, tip = db.execute("SELECT max(height), hash FROM blocks").fetchone()
        if tip != checked and check(db, height, tip):
            checked = tip
    except (OSError, HTTPException, RuntimeError) as error:
        db.rollback()
        print("will retry:", error, file=sys.stderr)
    time.sleep(1)
