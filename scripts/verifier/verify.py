#!/usr/bin/env python3
"""Verifies an exported chain by the protocol alone: docs/guides/proofs.md.

Usage: verify.py CHAIN.jsonl [--genesis FILE] [--checkpoint ID]... [--json]

Exit code 0: every rule holds; 7: one is broken, or the chain is not that of --genesis; 2: the file cannot be read.
"""
from __future__ import annotations

import argparse
import json
import re
import sys
import time
from dataclasses import asdict

from chaincheck.chain_file import genesis_of, open_chain, parse_json, read_blocks, read_head
from chaincheck.errors import Broken
from chaincheck.schema import Genesis
from chaincheck.verification import Verifier, verify_blocks

EXIT_OK, EXIT_USAGE, EXIT_BROKEN = 0, 2, 7
PROGRESS_BLOCKS = 500


def block_id(text: str) -> bytes:
    """Parses 64 hex digits."""
    if re.fullmatch("[0-9a-fA-F]{64}", text) is None:
        raise argparse.ArgumentTypeError("expected the 64 hex digits of blockHash in the checkpoint file")
    return bytes.fromhex(text)


def parse_arguments(given: list[str] | None) -> argparse.Namespace:
    """The command line."""
    parser = argparse.ArgumentParser(description="verifies an exported chain by the protocol alone")
    parser.add_argument("chain", help="file of `wattmesh export chain`, may end in .gz")
    parser.add_argument("--genesis", help="genesis.json of the community that you trust (default: the file's own)")
    parser.add_argument(
        "--checkpoint", type=block_id, action="append", default=[], metavar="ID",
        help="blockHash of a recovery checkpoint that you trust; repeatable",
    )
    parser.add_argument("--json", action="store_true", help="the result as JSON on stdout")
    return parser.parse_args(given)


def check_trusted(genesis: object, path: str) -> None:
    """The chain's genesis must be the trusted one."""
    with open(path, encoding="utf-8") as file:
        trusted, _ = genesis_of(parse_json(file.read(), path), path)
    ours, theirs = Genesis.root(genesis).hex(), Genesis.root(trusted).hex()
    if ours != theirs:
        raise Broken("GENESIS_OTHER", f"genesis root {ours}, trusted is {theirs}", "genesis")


def on_block(height: int) -> None:
    """Progress on stderr."""
    if height % PROGRESS_BLOCKS == 0:
        print(f"block {height}", file=sys.stderr)


def verify(arguments: argparse.Namespace) -> dict:
    """Verifies the file; the result says the first rule that is broken."""
    begun, verifier, failure = time.monotonic(), None, None
    try:
        with open_chain(arguments.chain) as file:
            genesis, nonce = read_head(file)
            if arguments.genesis:
                check_trusted(genesis, arguments.genesis)
            verifier = Verifier(genesis, nonce, checkpoints=arguments.checkpoint)
            verify_blocks(verifier, read_blocks(file), on_block)
    except Broken as broken:
        failure = {"code": broken.code, "where": broken.where, "message": broken.message}
    seconds = time.monotonic() - begun
    result = {"ok": failure is None, "failure": failure, "seconds": round(seconds, 3)}
    if verifier is not None:
        result["genesisRoot"] = Genesis.root(verifier.genesis).hex()
        result["tip"] = {"height": verifier.path[-1].height, "id": verifier.path[-1].id.hex()}
        result["checked"] = asdict(verifier.totals)
    return result


def print_result(result: dict) -> None:
    """The result in words."""
    for name, count in result.get("checked", {}).items():
        print(f"{name.replace('_', ' '):18} {count}")
    if "tip" in result:
        print(f"genesis root       {result['genesisRoot']}")
        print(f"tip                block {result['tip']['height']} {result['tip']['id']}")
    print(f"seconds            {result['seconds']}")
    failure = result["failure"]
    if failure is None:
        print("every rule holds")
    else:
        print(f"BROKEN: {failure['where']}: {failure['message']} ({failure['code']})")


def main(given: list[str] | None = None) -> int:
    """Runs the program; gives its exit code."""
    arguments = parse_arguments(given)
    try:
        result = verify(arguments)
    except (OSError, UnicodeDecodeError, EOFError) as error:
        print(f"error: {error}", file=sys.stderr)
        return EXIT_USAGE
    if arguments.json:
        print(json.dumps(result, indent=2))
    else:
        print_result(result)
    return EXIT_OK if result["ok"] else EXIT_BROKEN


if __name__ == "__main__":
    sys.exit(main())
