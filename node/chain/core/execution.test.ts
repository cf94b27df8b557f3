import { expect, it } from 'vitest';
import { executeBody } from '../consensus/apply-block.ts';
import { createTestChain, mineBlock } from '../consensus/testing/helpers.ts';
import { executeOn } from './execution.ts';

it.each([
  ['stateRoot', 'BLOCK_STATE_ROOT'],
  ['receiptsRoot', 'BLOCK_RECEIPTS_ROOT'],
])('refuses a block whose %s differs from its execution', (root, code) => {
  const { rules, genesisNode, genesisState } = createTestChain();
  const { block, node, execution } = mineBlock(rules, { parent: genesisNode, state: genesisState });
  const executor = { rules, execute: executeBody, tree: { invalid: new Map() } };
  const execute = () => executeOn(executor, genesisState, { node, block, isKnown: () => false });
  expect(execute().stateRoot).toEqual(execution.stateRoot);

  block.signedHeader.header.body[root] = new Uint8Array(32);

  expect(execute().code).toBe(code);
});
