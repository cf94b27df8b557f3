"""Copies a node's trades into SQLite. Usage: python3 indexer.py HOST:PORT DATABASE"""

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


def call(method: str, params: dict[str, Any]) -> Any:
    body = json.dumps({"jsonrpc": "2.0", "id": 1, "method": method, "params": params})
    with closing(HTTPConnection(sys.argv[1], timeout=30)) as node:
        node.request("POST", "/", body, HEADERS)
        answer = json.load(node.getresponse())
    if "error" in answer:
        raise RuntimeError(answer["error"]["message"])
    return answer["result"]


def advance(db: sqlite3.Connection) -> bool:
    """Undoes one block, or adds a page of them. Returns whether anything changed."""
    height, stored = db.execute("SELECT coalesce(max(height), 0), hash FROM blocks").fetchone()
    page = call("chain_getBlocks", {"from": height, "order": "asc"})["items"]

    if stored and (not page or page[0]["hash"] != stored):
        db.execute("DELETE FROM trades WHERE height = ?", [height])
        db.execute("DELETE FROM blocks WHERE height = ?", [height])
        print("undid block", height, flush=True)
        return True

    for block in page[1:]:
        db.execute("INSERT INTO blocks VALUES (:height, :hash)", block)
        for trade in call("chain_getBlock", {"hash": block["hash"]})["receipts"]["trades"]:
            row = {**trade, "height": block["height"]}
            db.execute("INSERT INTO trades VALUES (:id, :height, :kind, :seller, :buyer, :energyWh)", row)
    return len(page) > 1


db = sqlite3.connect(sys.argv[2])
db.execute("CREATE TABLE IF NOT EXISTS blocks (height INTEGER PRIMARY KEY, hash)")
db.execute("CREATE TABLE IF NOT EXISTS trades (id PRIMARY KEY, height, kind, seller, buyer, wh)")
while True:
    try:
        while advance(db):
            db.commit()
    except (OSError, HTTPException, RuntimeError) as error:
        db.rollback()
        print("will retry:", error, file=sys.stderr)
    time.sleep(1)
