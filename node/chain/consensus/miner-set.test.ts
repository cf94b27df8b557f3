import { expect, it } from 'vitest';
import { accountSigner } from '../market/testing/helpers.ts';
import { NO_KEY } from '../protocol/authorities.ts';
import { decodeSignal, encodeSignal } from '../protocol/miner-signal.ts';
import { type HeaderBody, Miners } from '../protocol/types.ts';
import { finalityOf } from './finality.ts';
import { checkHeader } from './header.ts';
import { type HeaderNode, linkHeader } from './header-chain.ts';
import { createTestChain, mineHeader } from './testing/helpers.ts';

const { rules, genesisNode } = createTestChain({
  version: 6,
  members: 12,
  miners: 10,
  params: { finalityDepth: 1 },
});
const { minerSchedule, finalHeight } = finalityOf(rules.genesis);
const keyOf = (member: number) => accountSigner(member).publicKey;

const header = (parent: HeaderNode, fields: Partial<HeaderBody>) =>
  mineHeader(rules, parent, { minersRoot: parent.signed.header.body.minersRoot, ...fields });
const verdict = (parent: HeaderNode, fields: Partial<HeaderBody>) =>
  checkHeader(rules, parent, header(parent, fields))?.code ?? null;
const extend = (parent: HeaderNode, fields: Partial<HeaderBody>) =>
  linkHeader(parent, header(parent, fields));

const adding = (added: number) => ({
  conflicts: encodeSignal({ kind: 'change', oldKey: NO_KEY, newKey: keyOf(added), member: added }),
  minersRoot: Miners.hashTreeRoot(
    Array.from({ length: added + 1 }, (_, member) => ({ member, key: keyOf(member) })),
  ),
});
const recovering = ({ id }: HeaderNode) => ({
  conflicts: encodeSignal({ kind: 'recovery', checkpoint: id }),
});
const first = extend(genesisNode, { author: 1, ...adding(10) });
const second = extend(first, { author: 2, ...adding(11) });

it('encodes a signal as specified, and finds none in version 5', () => {
  const { conflicts } = adding(10);
  const tag = '776174746d6573682f6d696e65722f31';
  expect(conflicts.toHex()).toBe(`${tag}${'00'.repeat(32)}${keyOf(10).toHex()}0a${'00'.repeat(9)}`);
  expect(decodeSignal({ version: 5, conflicts })).toBeNull();
});

it('requires the signal and the miners root to agree', () => {
  const { conflicts, minersRoot } = adding(10);
  expect(verdict(genesisNode, { conflicts, minersRoot })).toBeNull();
  const empty = encodeSignal({ kind: 'change', oldKey: NO_KEY, newKey: NO_KEY, member: 0 });
  for (const wrong of [{ conflicts }, { minersRoot }, adding(11), { conflicts: empty }]) {
    expect(verdict(genesisNode, wrong)).toBe('BLOCK_MINERS_ROOT');
  }
});

it('hands over one change at a time, after two quorums each', () => {
  const handovers: number[][] = [];
  let tip = second;
  for (let height = 3; height <= 34; height++) {
    if (height === 16) expect(verdict(tip, { author: 10 })).toBe('BLOCK_AUTHOR');
    if (height === 17) expect(verdict(tip, { author: 10 })).toBeNull();
    tip = extend(tip, { author: height % 10 });
    const { sinceHeight, inForce } = minerSchedule(tip);
    if (sinceHeight === height) handovers.push([height, inForce.miners.length]);
  }
  // Block 2 casts no vote: 2 + 7 + 7. Eleven miners then need 8 + 8 blocks.
  expect(handovers).toEqual([
    [16, 11],
    [32, 12],
  ]);
});

it('never activates a signal that less than a quorum builds on', () => {
  let tip = first;
  for (let height = 2; height <= 24; height++) tip = extend(tip, { author: height % 6 });
  expect(finalHeight(tip)).toBe(0);
  expect(verdict(tip, { author: 10 })).toBe('BLOCK_AUTHOR');
});

it('recovers once, and only up to the named change', () => {
  expect(verdict(second, { author: 11, ...recovering(second) })).toBeNull();
  expect(verdict(second, { author: 11, ...recovering(first) })).toBe('BLOCK_AUTHOR');
  expect(verdict(second, recovering(genesisNode))).toBe('BLOCK_RECOVERY');
  const recovered = extend(second, { author: 11, ...recovering(second) });
  expect(finalHeight(recovered)).toBe(2);
  expect(verdict(recovered, recovering(second))).toBe('BLOCK_RECOVERY');
});
