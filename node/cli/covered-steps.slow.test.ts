import { beforeEach, expect, it } from 'vitest';
import { ask, readExample } from './testing/fake-node.ts';
import { enterSandbox } from './testing/sandbox.ts';

beforeEach(enterSandbox);

const repeat = (row: object | undefined, key: string) => [7, 6, 5].map((step) => ({ ...row, [key]: step }));

/** A node that has the results of steps 5 to 7. */
const ANSWERS = {
  chain_getInfo: { step: 8 },
  community_getKpis: { fromStep: 5, settledSteps: 3 },
  audit_verify: { fromStep: 5, toStep: 7 },
  regulator_simulatePolicy: { fromStep: 5, toStep: 7 },
  audit_list: { items: repeat(readExample('audit_list').items[0], 'issuedStep') },
  price_getHistory: { items: repeat(readExample('price_getHistory').items[0], 'step') },
  prosumer_getStatement: ({ toStep }: { toStep: number }) => ({
    fromStep: 5,
    toStep,
    lines: [],
    readings: repeat(readExample('prosumer_getStatement').readings[0], 'step'),
  }),
  market_listTrades: { items: [] },
  market_listOrders: { items: [] },
  market_getOrderBook: { asks: [], bids: [] },
  prosumer_getDecisions: { steps: [], negotiations: [] },
};

it.each([
  'community kpis --to-step',
  'prosumer statement --member p-0001 --to-step',
  'price history --to',
  'audit list --to',
  'audit verify --to',
  'regulator simulate-policy --policy none --to',
])('%s says what it covers of a range that goes beyond the chain', async (command) => {
  expect(await ask(`${command} 7`, ANSWERS)).toMatchObject({ code: 0, err: '' });
  expect(await ask(`${command} 8`, ANSWERS)).toMatchObject({
    code: 0,
    err: 'note: step 8 has no results; this covers steps 5 to 7\n',
  });
});

it('titles a statement with the steps that it covers, and leaves its JSON as the node sent it', async () => {
  const command = 'prosumer statement --member p-0001 --to-step 99';
  expect((await ask(command, ANSWERS)).out).toContain('steps 5 to 7\n');
  expect(JSON.parse((await ask(`${command} --json`, ANSWERS)).out).toStep).toBe(99);
});

it('says so if a range begins beyond the chain', async () => {
  const answers = { community_getKpis: { fromStep: 99, settledSteps: 0 } };
  expect((await ask('community kpis --from-step 99', answers)).err).toContain('this covers no steps');
});

it.each(['market trades --step', 'market orders --step', 'market book', 'prosumer decisions --step'])(
  '%s explains the empty answer for a step that lies ahead',
  async (command) => {
    expect((await ask(`${command} 8`, ANSWERS)).err).toBe('');
    expect((await ask(`${command} 9`, ANSWERS)).err).toBe(
      'note: step 9 has not begun; the chain is at step 8\n',
    );
  },
);
