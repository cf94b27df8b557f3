import { beforeAll, describe, expect, it } from 'vitest';
import { installHasher } from '../../platform/crypto/hasher.ts';
import { equalBytes } from '../../platform/util/bytes.ts';
import { isBelowTarget } from '../consensus/target.ts';
import { createTestChain, mineBlock, signTransaction } from '../consensus/testing/helpers.ts';
import { ask, balanceOf, bid, decree, reading, testVerifier } from '../market/testing/helpers.ts';
import { FUND, SYSTEM_ACCOUNT_BASE } from './accounts.ts';
import { encode, transactionId } from './codec.ts';
import {
  type BranchProof,
  placeAt,
  proveMiner,
  proveReceipt,
  proveState,
  proveTransaction,
} from './proof.ts';
import { checkProofText, type ProofRules, type ProvenFile, proofBytes } from './proof-check.ts';
import { PROOF_CHECKS, type ProofFailure, type ProofFile, proofFileToText } from './proof-file.ts';
import type { ProofSubject } from './proof-subjects.ts';
import { RegulatorAction, SettlementLine, Trade } from './receipts.ts';
import { Account, Balance } from './state.ts';
import { Miner, Policy, SignedHeader, Transaction } from './types.ts';

const { rules, genesisNode, genesisState } = createTestChain({ zones: 2 });
const { genesis } = rules;
const proofRules: ProofRules = {
  verifier: testVerifier,
  hasWork: ({ body }, id) => body.target < 2n ** 244n && isBelowTarget(id, body.target),
};

type Mined = ReturnType<typeof mineBlock>;
const blocks: Mined[] = [];
/** Blocks that hold a trade between members, a settlement line, an action, and the newest one. */
let traded: Mined;
let settled: Mined;
let acted: Mined;

beforeAll(async () => {
  await installHasher();
  const bodies = [
    bid({ step: 0, account: 1, energyWh: 500, limit: 200_000 }),
    ask({ step: 0, account: 2, energyWh: 400, limit: 50_000 }),
    bid({ step: 0, account: 3, energyWh: 300, limit: 190_000 }),
    decree(
      'suspend',
      { step: 0, sequence: 0 },
      { member: 4, untilStep: 3, evidence: new Uint8Array(32).fill(1) },
    ),
  ];
  const readings = Array.from({ length: 12 }, (_, member) => reading(0, member, 100 * member));
  let [parent, state] = [genesisNode, genesisState];
  for (let height = 1; height <= 13; height++) {
    // The median of five blocks is the market clock: 24 s to the first step, 12 s of delivery, 12 s for readings.
    const timestampMs = genesis.timeMs + height * 6000;
    const candidates = height === 1 ? bodies : height === 10 ? readings : [];
    const signed = candidates.map((body) => signTransaction(rules, body));
    const mined = mineBlock(rules, { parent, state, timestampMs, author: height % 10 }, signed);
    blocks.push(mined);
    parent = mined.node;
    state = mined.execution.state;
  }
  const first = (has: (mined: Mined) => number) => blocks.find((mined) => has(mined) > 0)!;
  traded = first(({ execution }) => execution.receipts.trades.length);
  settled = first(({ execution }) => execution.receipts.settlements.length);
  acted = first(({ execution }) => execution.receipts.actions.length);
});

function entry(subject: ProofSubject, mined: Mined, proven: { encoded: Uint8Array; proof: BranchProof }) {
  const { gindex, branch } = proven.proof;
  return { subject, height: mined.node.height, gindex, branch, encoded: proven.encoded };
}

const headerOf = (mined: Mined) => mined.node.signed.header;

function entries(): ProofFile['proofs'] {
  const { receipts } = traded.execution;
  const { state } = settled.execution;
  const line = settled.execution.receipts.settlements[3]!;
  const action = acted.execution.receipts.actions[0]!;
  const transaction = blocks[0]!.block.transactions[1]!;
  const inState = (given: Parameters<typeof proveState>[2]) =>
    proveState(headerOf(settled), state.tree(), given);
  return [
    entry('trade', traded, {
      encoded: encode(Trade, receipts.trades[0]!),
      proof: proveReceipt(headerOf(traded), receipts, { subject: 'trade', index: 0 }),
    }),
    entry('transaction', blocks[0]!, {
      encoded: encode(Transaction, transaction),
      proof: proveTransaction(headerOf(blocks[0]!), blocks[0]!.block.transactions, 1),
    }),
    entry('settlement', settled, {
      encoded: encode(SettlementLine, line),
      proof: proveReceipt(headerOf(settled), settled.execution.receipts, { subject: 'settlement', index: 3 }),
    }),
    entry('action', acted, {
      encoded: encode(RegulatorAction, action),
      proof: proveReceipt(headerOf(acted), acted.execution.receipts, { subject: 'action', index: 0 }),
    }),
    entry('balance', settled, {
      encoded: encode(Account, state.account(3)),
      proof: inState({ subject: 'balance', index: 3 }),
    }),
    entry('system-balance', settled, {
      encoded: encode(Balance, state.systemBalance(FUND)),
      proof: inState({ subject: 'system-balance', index: FUND - SYSTEM_ACCOUNT_BASE }),
    }),
    entry('policy', settled, {
      encoded: encode(Policy, state.policy()),
      proof: inState({ subject: 'policy', index: 0 }),
    }),
  ];
}

/** A file with these proofs, the headers they need and any extra headers given. */
function fileOf(
  proofs: ProofFile['proofs'],
  more: readonly Mined[] = [],
  tip: Uint8Array | null = null,
): ProofFile {
  const heights = new Set([...proofs.map(({ height }) => height), ...more.map(({ node }) => node.height)]);
  const used = blocks.filter(({ node }) => heights.has(node.height));
  const authors = new Set(used.map(({ node }) => node.author));
  return {
    genesisRoot: rules.genesisRoot,
    miners: genesis.miners.flatMap((miner, index) =>
      authors.has(miner.member)
        ? [{ index, encoded: encode(Miner, miner), branch: proveMiner(genesis, index).branch }]
        : [],
    ),
    headers: used.map(({ node }) => encode(SignedHeader, node.signed)),
    tip,
    proofs,
  };
}

const check = (file: ProofFile | string): ProvenFile | ProofFailure =>
  checkProofText(typeof file === 'string' ? file : proofFileToText(file), proofRules);

function proven(file: ProofFile): ProvenFile {
  const checked = check(file);
  if (!checked.ok) throw new Error(`${checked.check} ${checked.where} ${checked.message}`);
  return checked;
}

/** Asserts that each altered text fails at a named location. Returns the failed checks. */
function demandFailures(texts: Iterable<string>): Set<string> {
  const seen = new Set<string>();
  for (const text of texts) {
    const checked = check(text);
    if (checked.ok) throw new Error('a changed file passed');
    if (!PROOF_CHECKS.includes(checked.check) || checked.where === '' || checked.message === '') {
      throw new Error(`failed without a place: ${JSON.stringify(checked)}`);
    }
    seen.add(checked.check);
  }
  return seen;
}

/** The text with each of its hex digits in turn replaced by another. */
function* otherDigits(text: string): Generator<string> {
  for (const match of text.matchAll(/"([0-9a-f]{2,})"/g)) {
    for (let at = match.index + 1; at < match.index + match[0].length - 1; at++) {
      const other = (Number.parseInt(text[at]!, 16) ^ (1 << (at % 4))).toString(16);
      yield text.slice(0, at) + other + text.slice(at + 1);
    }
  }
}

/** The text with one bit of each of its bytes flipped. */
function* otherBytes(text: string): Generator<string> {
  for (let at = 0; at < text.length; at++) {
    yield text.slice(0, at) + String.fromCharCode(text.charCodeAt(at) ^ (1 << (at % 7))) + text.slice(at + 1);
  }
}

describe('a proof file', () => {
  it('proves each subject from its header alone', () => {
    const { state } = settled.execution;
    const facts = entries().map((proof) => proven(fileOf([proof])).facts[0]!);
    expect(facts.map(({ subject }) => subject)).toEqual([
      'trade',
      'transaction',
      'settlement',
      'action',
      'balance',
      'system-balance',
      'policy',
    ]);
    const [trade, transaction, settlement, action, balance, fund, policy] = facts;
    expect(trade!.value).toEqual(traded.execution.receipts.trades[0]);
    expect(equalBytes(trade!.blockId, traded.node.id)).toBe(true);
    expect(transaction!.root.toHex()).toBe(transactionId(blocks[0]!.block.transactions[1]!).toHex());
    expect(settlement!.value).toMatchObject({ step: 0, member: 3, importWh: 300 });
    expect(action!.value).toMatchObject({ member: 4, untilStep: 3 });
    expect(balance).toMatchObject({ index: 3, height: settled.node.height });
    const { creditNanoEur, debitNanoEur } = balance!.value as Account;
    expect(creditNanoEur - debitNanoEur).toBe(balanceOf(state, 3));
    expect(debitNanoEur).toBeGreaterThan(0n);
    expect(fund!.index).toBe(FUND);
    expect(fund!.value).toEqual(state.systemBalance(FUND));
    expect(policy!.value).toEqual(state.policy());
  });

  it("holds every kind in at most 2 KB beyond the header, its author's key included", () => {
    for (const proof of entries()) {
      const file = fileOf([proof]);
      const keys = file.miners.reduce(
        (sum, { encoded, branch }) => sum + encoded.length + 32 * branch.length,
        0,
      );
      const bytes = proofBytes(proof) + keys + file.genesisRoot.length;
      expect([proof.subject, bytes <= 2048]).toEqual([proof.subject, true]);
    }
  });

  it("fails at a named location when any hex digit of any subject's file changes", () => {
    const seen = new Set<string>();
    for (const [kind, proof] of entries().entries()) {
      const texts = [...otherDigits(proofFileToText(fileOf([proof])))];
      // Every digit for a trade; every fifth for the other subjects, whose headers and keys are similar.
      const wanted = kind === 0 ? texts : texts.filter((_, i) => i % 5 === kind % 5);
      for (const found of demandFailures(wanted)) seen.add(found);
    }
    expect([...seen].sort()).toEqual([
      'branch',
      'format',
      'genesis',
      'header',
      'signature',
      'subject',
      'work',
    ]);
  });

  it('fails when any byte of the text changes, including white space', () => {
    const text = proofFileToText(fileOf(entries().slice(0, 1)));
    expect(demandFailures(otherBytes(text)).has('format')).toBe(true);
    expect(check(`${text}\n`)).toMatchObject({ ok: false, check: 'text', where: `character ${text.length}` });
    expect(check(text.slice(0, -1))).toMatchObject({ ok: false, check: 'text' });
    expect(check(text.replace('"tip": null', '"tip":null'))).toMatchObject({ ok: false, check: 'text' });
  });

  it('fails likewise for balances, settlements, actions and policies', () => {
    for (const [kind, proof] of entries().entries()) {
      if (kind === 0) continue;
      const texts = [...otherBytes(proofFileToText(fileOf([proof])))];
      // Every seventh byte, at a different offset per subject: together they cover every field.
      const found = demandFailures(texts.filter((_, at) => at % 7 === kind));
      expect(found.has('format')).toBe(true);
    }
  });

  it('reports what is wrong and where', () => {
    const [trade, , line] = entries();
    const sound = fileOf([trade!]);
    const at = (file: Partial<ProofFile>) => {
      const { ok, ...failed } = check({ ...sound, ...file }) as ProofFailure;
      return `${ok} ${failed.check} ${failed.where}`;
    };
    const bent = (bytes: Uint8Array, byte: number) =>
      bytes.map((value, i) => (i === byte ? value ^ 1 : value));
    const [header] = sound.headers;
    const [miner] = sound.miners;
    expect(at({ genesisRoot: bent(rules.genesisRoot, 0) })).toBe('false genesis miners[0]');
    expect(at({ miners: [] })).toBe('false author headers[0].author');
    expect(at({ miners: [miner!, miner!] })).toBe('false key miners[1]');
    expect(at({ miners: [{ ...miner!, index: miner!.index + 1 }] })).toBe('false genesis miners[0]');
    expect(at({ miners: [{ ...miner!, index: 1024 }] })).toBe('false key miners[0].index');
    expect(at({ headers: [bent(header!, header!.length - 1)] })).toBe('false signature headers[0].signature');
    expect(at({ headers: [header!.slice(1)] })).toBe('false header headers[0]');
    expect(at({ headers: [] })).toBe('false header proofs[0].height');
    expect(at({ headers: [header!, header!] })).toBe('false header headers[1].height');
    expect(at({ proofs: [] })).toBe('false format proofs');
    expect(at({ proofs: [{ ...trade!, encoded: bent(trade!.encoded, 20) }] })).toBe('false branch proofs[0]');
    expect(at({ proofs: [{ ...trade!, encoded: trade!.encoded.slice(1) }] })).toBe(
      'false subject proofs[0].encoded',
    );
    expect(at({ proofs: [{ ...trade!, subject: 'action' }] })).toBe('false subject proofs[0].gindex');
    expect(at({ proofs: [{ ...trade!, height: 1 }] })).toBe('false header proofs[0].height');
    expect(at({ proofs: [{ ...trade!, gindex: trade!.gindex + 1n }] })).toBe('false branch proofs[0]');
    expect(at({ proofs: [trade!, line!] })).toBe('false header proofs[1].height');
    expect(at({ tip: bent(traded.node.id, 0) })).toBe('false chain tip');
    expect(check('{')).toMatchObject({ ok: false, check: 'format', where: 'file' });
    expect(check('null')).toMatchObject({ ok: false, check: 'format', where: 'file' });
    expect(check('{}')).toMatchObject({ ok: false, check: 'format', where: 'file.format' });
  });

  it('refuses block 0 and headers without work, with an easy target or from another chain', () => {
    const [trade] = entries();
    const sound = fileOf([trade!]);
    const hard = checkProofText(proofFileToText(sound), { ...proofRules, hasWork: () => false });
    expect(hard).toMatchObject({ ok: false, check: 'work', where: 'headers[0]' });
    const other = createTestChain({ zones: 3 });
    const foreign = mineBlock(other.rules, {
      parent: other.genesisNode,
      state: other.genesisState,
      author: traded.node.author,
    });
    const headers = [encode(SignedHeader, foreign.node.signed)];
    expect(check({ ...sound, headers })).toMatchObject({ ok: false, check: 'signature' });
    const zero = [encode(SignedHeader, genesisNode.signed)];
    expect(check({ ...sound, headers: zero })).toMatchObject({ ok: false, where: 'headers[0].height' });
  });

  it('links its headers up to the tip that it names', () => {
    const [trade] = entries();
    const from = blocks.indexOf(traded);
    const above = blocks.slice(from);
    const tip = above.at(-1)!.node.id;
    const file = fileOf([trade!], above, tip);
    expect(above.length).toBeGreaterThan(3);
    expect(proven(file).tip!.toHex()).toBe(tip.toHex());
    expect(proven(file).headers.map(({ height }) => height)).toEqual(above.map(({ node }) => node.height));
    const gap = { ...file, headers: file.headers.filter((_, i) => i !== 1) };
    expect(check(gap)).toMatchObject({ ok: false, check: 'chain', where: 'headers[1].height' });
    expect(check({ ...gap, tip: null }).ok).toBe(true);
    expect(check({ ...file, headers: file.headers.slice(0, -1) })).toMatchObject({ ok: false, where: 'tip' });
    expect(check({ ...file, headers: file.headers.toReversed() })).toMatchObject({
      ok: false,
      check: 'header',
    });
    // A header at the next height with a different parent.
    const { node, execution } = blocks[from - 1]!;
    const side = mineBlock(rules, {
      parent: node,
      state: execution.state,
      author: 5,
      timestampMs: node.timestampMs + 3000,
    });
    const forked = mineBlock(rules, { parent: side.node, state: side.execution.state, author: 6 });
    const headers = [file.headers[0]!, encode(SignedHeader, forked.node.signed)];
    for (const [named, failed] of [
      [null, 'headers[1].parent'],
      [forked.node.id, 'headers[1].parent'],
    ] as const) {
      const miners = fileOf([], blocks).miners;
      expect(check({ ...file, miners, headers, tip: named })).toMatchObject({
        ok: false,
        check: 'chain',
        where: failed,
      });
    }
    const digits = [...otherDigits(proofFileToText(file))].filter((_, i) => i % 37 === 0);
    expect(demandFailures(digits).size).toBeGreaterThan(2);
  });

  it('covers the list length, so a nonexistent trade cannot be proven', () => {
    const [trade] = entries();
    const { receipts } = traded.execution;
    const more = { ...receipts, trades: [...receipts.trades, { ...receipts.trades[0]!, sequence: 99 }] };
    const proof = proveReceipt(headerOf(traded), more, { subject: 'trade', index: receipts.trades.length });
    const forged = {
      ...trade!,
      gindex: proof.gindex,
      branch: proof.branch,
      encoded: encode(Trade, more.trades.at(-1)!),
    };
    expect(check(fileOf([forged]))).toMatchObject({ ok: false, check: 'branch', where: 'proofs[0]' });
  });
});

describe('generalized indices under a block hash', () => {
  it('span exactly their lists', () => {
    for (const { gindex, subject } of entries()) expect(placeAt(gindex)?.subject).toBe(subject);
    const firstLine = entries()[2]!.gindex - 3n;
    expect(placeAt(firstLine)).toEqual({ subject: 'settlement', index: 0 });
    expect(placeAt(firstLine - 1n)).toBeNull();
    expect(placeAt(firstLine + 8191n)).toEqual({ subject: 'settlement', index: 8191 });
    expect(placeAt(firstLine + 8192n)).toBeNull();
    const policy = entries()[6]!.gindex;
    for (const beside of [policy - 1n, policy + 1n]) expect(placeAt(beside)).toBeNull();
  });
});
