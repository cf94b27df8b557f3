/** What is typed, and the exact request that a node gets for it. */

import { beforeEach, expect, it } from 'vitest';
import { ask, failWith, readExample } from '../testing/fake-node.ts';
import { enterSandbox } from '../testing/sandbox.ts';

beforeEach(enterSandbox);

const REPLACEMENT =
  '--closing-import-kwh 4210.5 --closing-export-kwh 980 --opening-import-kwh 0.03 --opening-export-kwh 0.004';
const REGISTERS = {
  closing: { importWh: 4_210_500, exportWh: 980_000 },
  opening: { importWh: 30, exportWh: 4 },
};

/** It also reads as a number. */
const ID = '12e4'.padStart(64, '1');

it.each([
  ['audit list', 'audit_list', { limit: 20 }],
  ['audit list --to 0 --limit 5', 'audit_list', { toStep: 0, limit: 5 }],
  ['audit verify', 'audit_verify', { steps: 168 }],
  ['audit verify --from 0 --to 3 --steps 4', 'audit_verify', { fromStep: 0, toStep: 3, steps: 4 }],
  ['chain info', 'chain_getInfo', {}],
  ['chain block', 'chain_getBlock', { height: 'latest', transactions: 'ids' }],
  ['chain block 0 --full', 'chain_getBlock', { height: 0, transactions: 'full' }],
  ['chain block final', 'chain_getBlock', { height: 'final', transactions: 'ids' }],
  [`chain block ${ID}`, 'chain_getBlock', { hash: ID, transactions: 'ids' }],
  [`chain tx ${ID}`, 'tx_getTimeline', { id: ID }],
  ['chain blocks', 'chain_getBlocks', { limit: 20 }],
  ['chain blocks --from 0 --limit 5', 'chain_getBlocks', { from: 0, limit: 5 }],
  ['chain mempool', 'tx_getPending', { limit: 20 }],
  ['chain mempool', 'tx_getPending', { limit: 20 }],
  ['chain mempool --member p-3 --limit 5', 'tx_getPending', { account: 'p-3', limit: 5 }],
  ['chain verify', 'chain_verify', {}],
  ['chain verify --from 0 --to 12', 'chain_verify', { from: 0, to: 12 }],
  ['chain verify --from final --to latest', 'chain_verify', { from: 'final', to: 'latest' }],
  ['chain checkpoint', 'chain_getCheckpoint', {}],
  ['chain checkpoint --height 6400', 'chain_getCheckpoint', { height: 6400 }],
  ['community kpis', 'community_getKpis', {}],
  ['community kpis --from-step 1 --to-step 2', 'community_getKpis', { fromStep: 1, toStep: 2 }],
  ['community kpis --to-step 0', 'community_getKpis', { toStep: 0 }],
  ['market step', 'market_getStep', {}],
  ['market step 0', 'market_getStep', { step: 0 }],
  ['market book', 'market_getOrderBook', { depth: 20 }],
  ['market book 0 --depth 3', 'market_getOrderBook', { step: 0, depth: 3 }],
  ['market trades', 'market_listTrades', { limit: 20 }],
  ['market trades --step 0 --kind P2P', 'market_listTrades', { limit: 20, step: 0, kind: 'P2P' }],
  [
    'market trades --member 3 --limit 5 --cursor 7',
    'market_listTrades',
    { member: '3', limit: 5, cursor: '7' },
  ],
  ['member register', 'member_register', {}],
  ['member status', 'member_status', {}],
  ['member update --pv-wp 0', 'member_update', { pvWp: 0 }],
  ['member update --battery-wh 0', 'member_update', { batteryWh: 0 }],
  ['member update --pv-wp 3000 --battery-wh 9000', 'member_update', { pvWp: 3000, batteryWh: 9000 }],
  ['member leave', 'member_leave', {}],
  ['member leave --from 2027-04-01', 'member_leave', { fromDate: '2027-04-01' }],
  ['member leave --from-step 96', 'member_leave', { fromStep: 96 }],
  ['member leave --cancel', 'member_leave', { cancel: true }],
  ['member appeal aa --evidence bb', 'member_appeal', { action: 'aa', evidence: 'bb' }],
  ['member report p-2', 'member_report', { miner: 'p-2' }],
  [
    'member open-meter --import-kwh 0.03 --export-kwh 0.004',
    'member_recordMeter',
    { opening: REGISTERS.opening },
  ],
  [`member replace-meter ${REPLACEMENT}`, 'member_recordMeter', { ...REGISTERS, correct: false }],
  [`member replace-meter ${REPLACEMENT} --correct`, 'member_recordMeter', { ...REGISTERS, correct: true }],
  ['mine start', 'mining_start', {}],
  ['mine stop', 'mining_stop', {}],
  ['mine info', 'mining_getInfo', {}],
  ['mine omissions', 'mining_getOmissions', {}],
  ['peers', 'net_peers', {}],
  ['peers --banned', 'net_bans', {}],
  ['peers add /dns4/hub/tcp/1', 'net_addPeer', { address: '/dns4/hub/tcp/1' }],
  ['peers drop n03', 'net_dropPeer', { peerId: '12D3KooWExample' }],
  ['peers ban 12e4', 'net_banPeer', { peerId: '12e4' }],
  ['peers ban p-2 --for 2h', 'net_banPeer', { peerId: '12D3KooWExample', durationMs: 7_200_000 }],
  ['peers unban other', 'net_unbanPeer', { peerId: 'other' }],
  ['price history', 'price_getHistory', { limit: 24 }],
  ['price history --member p-3 --to 0 --limit 5', 'price_getHistory', { member: 'p-3', toStep: 0, limit: 5 }],
  ['price accuracy', 'price_getAccuracy', { steps: 336 }],
  ['price accuracy --member p-3 --steps 5', 'price_getAccuracy', { member: 'p-3', steps: 5 }],
  ['prosumer decisions', 'prosumer_getDecisions', { limit: 50 }],
  ['prosumer decisions --limit 5', 'prosumer_getDecisions', { limit: 5 }],
  ['prosumer decisions --step 0', 'prosumer_getDecisions', { fromStep: 0, untilStep: 1, limit: 500 }],
  ['regulator policy', 'regulator_getPolicy', {}],
  ['regulator registrations', 'regulator_listRegistrations', {}],
  ['regulator authorities', 'regulator_getAuthorities', {}],
  ['regulator incentives', 'regulator_listIncentives', {}],
  ['regulator actions --kind lift', 'regulator_listActions', { limit: 20, kind: 'lift' }],
  [
    'regulator actions --member 3 --limit 5 --cursor 7',
    'regulator_listActions',
    { member: '3', limit: 5, cursor: '7' },
  ],
  [
    'regulator simulate-policy --policy none',
    'regulator_simulatePolicy',
    { change: { objective: 'none' }, fromStep: 0 },
  ],
  ['regulator review 0x0C00', 'regulator_review', { transaction: '0x0C00' }],
  ['regulator cosign 0800', 'regulator_cosign', { transaction: '0800' }],
  ['rpc tx_get a=b=c d=true e=1e3 f=', 'tx_get', { a: 'b=c', d: true, e: '1e3', f: '' }],
  ['rpc tx_get {"id":"a=b"}', 'tx_get', { id: 'a=b' }],
])('%s calls %s, and --json prints the whole answer', async (typed, method, params) => {
  const { code, calls, out, err } = await ask(`${typed} --json`);

  expect({ code, err, calls }).toEqual({ code: 0, err: '', calls: [[method, params]] });
  expect(JSON.parse(out)).toEqual(readExample(method));
});

it.each([
  ['audit export', 'audit_export', {}],
  ['audit export --step 0 --member p-3', 'audit_export', { issuedStep: 0, member: 'p-3' }],
  [`chain proof ${ID}`, 'chain_getProof', { tradeId: ID }],
  [`chain proof --tx ${ID}`, 'chain_getProof', { transactionId: ID }],
  ['price now', 'price_getCurrent', {}],
  ['price now --member p-3', 'price_getCurrent', { member: 'p-3' }],
  ['price cheapest', 'price_getForecast', { cheapest: 5 }],
  ['price cheapest --member p-3 --count 2', 'price_getForecast', { member: 'p-3', cheapest: 2 }],
  [`proof trade ${ID} --headers 2`, 'chain_getProof', { tradeId: ID, headers: 2, finality: true }],
  [
    `proof transaction ${ID} --no-finality`,
    'chain_getProof',
    { transactionId: ID, headers: 0, finality: false },
  ],
  [
    'proof settlement --step 0 --member 3',
    'chain_getProof',
    { settlement: { step: 0, member: '3' }, headers: 0, finality: true },
  ],
  [
    'proof balance --member 3 --height 7',
    'chain_getProof',
    { balance: { account: '3', height: 7 }, headers: 0, finality: true },
  ],
  [`proof action ${ID}`, 'chain_getProof', { action: { id: ID }, headers: 0, finality: true }],
  [
    'proof action --kind lift --member 3',
    'chain_getProof',
    { action: { kind: 'lift', member: '3' }, headers: 0, finality: true },
  ],
  [
    'proof policy --height latest',
    'chain_getProof',
    { policy: { height: 'latest' }, headers: 0, finality: true },
  ],
  ['proof clearing 0', 'market_getCertificate', { step: 0 }],
  ['prosumer statement --to-step 0', 'prosumer_getStatement', { id: 'p-0003', fromStep: 0, toStep: 0 }],
  ['prosumer statement --member 7 --from-step 2', 'prosumer_getStatement', { id: '7', fromStep: 2 }],
  ['prosumer statement --month 2027-03', 'billing_getPeriod', { month: '2027-03' }],
])('%s calls %s, and ends with its error', async (typed, method, params) => {
  const { code, calls, out } = await ask(typed, { [method]: failWith('BLOCK_NOT_FOUND') });

  expect({ code, out, calls }).toEqual({ code: 4, out: '', calls: [[method, params]] });
});

it.each([
  ['chain verify --from -1', '--from'],
  ['chain verify --to 1.5', '--to'],
  ['chain proof aa --tx bb', 'mutually exclusive'],
  ['market order buy --kwh 0.0004 --max 1', 'energy'],
  ['market order buy --kwh -1 --max 1', 'energy'],
  ['market order buy --kwh 1 --max Infinity', 'price'],
  ['market order buy --kwh 1 --max 1 --wait-seconds 5', 'needs --wait'],
  ['market order buy --kwh 1 --max 1 --wait --wait-seconds 0', '--wait-seconds'],
  ['member update', 'no change'],
  ['member open-meter --import-kwh 1', 'export-kwh'],
  [`member replace-meter ${REPLACEMENT} --meter-id new`, '--data-dir'],
  ['prosumer statement --month 2027-03 --from-step 1', '--month'],
  ['prosumer statement --month 2027-03 --to-step 0', '--month'],
  ['regulator update-member p-3', 'no change'],
  ['regulator announce --hours 18-22', 'no rate'],
  ['regulator announce --hours 18-22 --import-levy 0.1234567', '--import-levy'],
  ['regulator announce --hours 18-22 --export-levy=-1', '--export-levy'],
  ['regulator announce --hours 18-22 --from-step 3 --import-levy 1', 'mutually exclusive'],
  ['regulator extend-calendar --from-date 2027-04-01 --from-step 3', 'mutually exclusive'],
  ['rpc tx_get =1', 'key=value'],
])('%s is refused before anything is sent', async (typed, cause) => {
  expect(await ask(typed)).toMatchObject({ code: 2, calls: [], err: expect.stringContaining(cause) });
});

it.each([
  ['mine info', 30_000],
  ['mine info --timeout 1.001', 1001],
  ['mine info --timeout 99999999', 2_147_483_000],
  ['mine info --timeout 0', 2_147_483_000],
  ['chain verify', 604_800_000],
  ['chain verify --timeout 299', 300_000],
  ['chain verify --timeout 301', 301_000],
  ['regulator simulate-policy --policy none', 600_000],
  ['regulator simulate-policy --policy none --timeout 601', 601_000],
])('%s waits up to %i ms', async (typed, timeoutMs) => {
  expect((await ask(typed)).targets).toMatchObject([{ timeoutMs }]);
});

it("fails if the node does not tell the homes' names", async () => {
  expect(await ask('chain info', { prosumer_listNames: failWith('RPC_TIMEOUT') })).toMatchObject({ code: 6 });
});

it.each([
  ['chain block 9', 'BLOCK_NOT_FOUND', "Next: wattmesh chain info --rpc 'http://node.invalid'"],
  ['chain block 9', 'RPC_INVALID_PARAMS', 'Next: wattmesh chain block --help'],
  ['rpc chain_getBlock', 'RPC_INVALID_PARAMS', undefined],
])('%s follows %s with the hint %s', async (typed, reason, hint) => {
  const { err } = await ask(typed, { chain_getBlock: failWith(reason) });

  expect(/Next: .*/.exec(err)?.[0]).toBe(hint);
});
