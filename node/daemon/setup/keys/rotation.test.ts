/** A running member's services while the chain replaces its account key. */
import { expect, it, onTestFinished } from 'vitest';
import { checkSignatures } from '../../../chain/consensus/apply-block.ts';
import { mineBlock, signTransaction } from '../../../chain/consensus/testing/helpers.ts';
import { createVictim, rules } from '../../../chain/core/testing/victim.ts';
import { accountSigner, decree, meterSigner, testVerifier } from '../../../chain/market/testing/helpers.ts';
import { kindOf } from '../../../chain/protocol/codec.ts';
import { NodeConfig } from '../../../inputs/config/node-config.ts';
import { createMemberServices } from '../../roles/member/member-services.ts';
import { lockAccountKey, lockKey } from './account-key.ts';

const MEMBER = 11;
const [OLD, NEXT] = [accountSigner(MEMBER), accountSigner(50)];
const STEPS = 6;
const { genesis } = rules;

async function startMember(core, nowMs: () => number) {
  const { account, release } = await lockAccountKey(core, OLD, NEXT);
  onTestFinished(release);

  const sections = { p2p: { port: 0 }, rpc: { port: 0 }, mining: {}, feeds: {}, log: {} };
  const household = {
    seed: '1',
    battery: 'greedy',
    batteryTrading: false,
    sizing: 'point',
    negotiation: 'off',
  };
  return createMemberServices({
    config: NodeConfig.parse({ name: 'n12', roles: [], member: MEMBER, ...sections, household }),
    genesis,
    keys: { account, meter: meterSigner(MEMBER), oracle: null },
    verifier: testVerifier,
    file: { load: () => null, save() {} },
    core: () => core,
    submit() {},
    ports: { nowMs },
  });
}

/** Mines a chain whose miners hear the member three blocks late, and returns the steps of its transactions by kind. */
async function mineSteps() {
  const victim = createVictim();
  const { chain } = victim.core;
  const readState = () => chain.execution(chain.tip()).state;
  const services = await startMember(victim.core, () => victim.clock.wallMs);

  const rotation = decree('rotateKey', { step: 0, sequence: 0 }, { member: MEMBER, key: NEXT.publicKey });
  let heard = [signTransaction(rules, rotation)];
  const underWay = [[], [], []];
  const steps = { order: [], reading: [], rotateKey: [] };

  while (readState().market().nextToSettle < STEPS) {
    const parent = chain.tip();
    const state = readState();
    const signed = heard.filter((transaction) => checkSignatures(rules, state, transaction) === null);
    const mined = mineBlock(rules, { parent, state, author: parent.height % 10 }, signed);
    const { transactions } = mined.block;
    for (const { body } of transactions) steps[kindOf(body)].push(body.step);

    victim.clock.wallMs = mined.node.timestampMs;
    expect(victim.block(mined).verdict).toBe('accept');
    heard = [...heard.filter((transaction) => !transactions.includes(transaction)), ...underWay.shift()];
    underWay.push(services.onTip(victim.notices().findLast(({ type }) => type === 'tip')));
  }
  return { ...steps, key: readState().member(MEMBER).key };
}

it('orders and reports in every step, also when an order would miss the last block of the old key', async () => {
  const { order, reading, key } = await mineSteps();
  const everyStep = Array.from({ length: STEPS }, (_, step) => step);

  expect(key).toEqual(NEXT.publicKey);
  expect(reading).toEqual(expect.arrayContaining(everyStep));
  expect(order).toEqual(expect.arrayContaining(everyStep));
});

it('keeps another process from signing with the next key', async () => {
  await startMember(createVictim().core, Date.now);
  await expect(lockKey(NEXT.publicKey, rules.genesisRoot)).rejects.toMatchObject({ code: 'KEYS_IN_USE' });
});
