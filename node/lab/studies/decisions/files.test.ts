import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { expect, it } from 'vitest';
import { findMethod } from '../../../daemon/rpc/schema/methods.ts';
import { loadCommunity } from '../../../inputs/community/file/load.ts';
import { meterCsv, writeCommunity } from '../../../inputs/community/file/testing/files.ts';
import { scratchFile } from '../../../platform/files/testing/scratch.ts';
import { simulateCommunity } from '../community/run.ts';
import { writeOutFiles } from '../market/files.ts';
import { createNamer } from '../report/names.ts';
import { negotiationHtml } from '../report/negotiation.ts';
import { readReportInput } from '../report/read.ts';
import { writeDecisionFiles } from './files.ts';

const source = (file) => ({ file, column: 'energy_kwh' });
const MEMBERS = [
  { name: 'Roof', load: null, pv: { kwp: 5 } },
  { name: '=Flat', load: source('a.csv'), tariff: { buyPerKwh: 0.35, feedInPerKwh: 0.05 } },
];

/** The seller asks for 0.20, the buyer counters with 0.19, and the seller accepts. They trade once in a step. */
const haggle = {
  name: 'haggle',
  choosePartners: (view, partners) =>
    view.side === 1 && view.freeWh === view.quantityWh
      ? partners.map(({ account }) => ({ account, reason: 'the only buyer' }))
      : [],
  firstOffer: () => ({ energyWh: 100, priceMicroEurPerKwh: 200_000, reason: 'asks "<high>", at first' }),
  respond: ({ round }) =>
    round === 1
      ? { action: 'counter', energyWh: 100, priceMicroEurPerKwh: 190_000, reason: 'my supplier takes 0.35' }
      : { action: 'accept', reason: 'good enough' },
};

it('writes every decision of a simulation, and reports the largest negotiated trade', async () => {
  const { dir } = scratchFile();
  const files = { 'a.csv': meterCsv([2, 2], 60, '2024-06-10T12:00Z') };
  const community = loadCommunity(writeCommunity(MEMBERS, files));
  const run = { preset: 'demo', seed: '1', steps: 2, optimum: false, community, decisionsFolder: dir };
  const strategy = { use: haggle, member: null };
  const books = await simulateCommunity({ ...run, strategy }, new AbortController().signal);
  expect(readdirSync(dir).sort()).toEqual(['decisions.csv', 'negotiation.json']);

  const [trade] = parse(books.files['trades.csv'], { columns: true }).filter(({ kind }) => kind === 'P2P');
  const rows = parse(readFileSync(join(dir, 'decisions.csv')), { columns: true });
  const ofTrade = rows.filter(({ trade_id }) => trade_id === trade.id);
  expect(ofTrade.map(({ event }) => event).join()).toBe('propose,counter,accept,contract,included,included');
  expect(Object.entries(ofTrade[0])).toEqual([
    ['step', '0'],
    ['step_start_utc', '2024-06-10T19:00:00.000Z'],
    ['time_utc', expect.stringMatching(/^2024-06-10T19:00:[01]\d\.\d{3}Z$/)],
    ['home', 'p-0000'],
    ['partner', 'p-0001'],
    ['event', 'propose'],
    ['energy_wh', '100'],
    ['price_micro_eur_per_kwh', '200000'],
    ['reason', 'the only buyer; asks "<high>", at first'],
    ['trade_id', trade.id],
    ['home_name', 'Roof'],
    ['partner_name', "'=Flat"],
  ]);

  const plans = rows.filter(({ event }) => /^plan-|^missing/.test(event));
  expect(plans.map(({ step, home, event }) => `${step} ${home} ${event}`).sort()).toEqual([
    '0 p-0000 plan-sell',
    '0 p-0001 plan-buy',
    '1 p-0000 plan-sell',
    '1 p-0001 plan-buy',
  ]);

  // A simulation also shows the plan and reasons of the buyer, which has its own tariff.
  writeOutFiles(dir, books.files);
  const input = readReportInput(dir);
  expect(input.negotiation.buyer.plan.reason).toContain('limit drawn at random between 226667 and 300000');
  expect(input.negotiation.moves.map(Object.values)).toEqual([
    ['p-0000', 'propose', 100, 200_000, 'the only buyer; asks "<high>", at first'],
    ['p-0001', 'counter', 100, 190_000, 'my supplier takes 0.35'],
    ['p-0000', 'accept', 100, 190_000, 'good enough'],
    ['p-0001', 'contract', 100, 190_000, 'both have signed'],
  ]);

  const html = negotiationHtml(input.negotiation, input.figures, createNamer(input));
  expect(html).toContain('Roof sold 0.100 kWh to =Flat at 0.1900 EUR/kWh, for step 0 (2024-06-10 12:00).');
  expect(html).toContain('limit drawn at random between 0.2267 and 0.3000 EUR/kWh');
  expect(html).toContain('The grid paid 0.0800 and charged 0.3000 EUR/kWh.');
  expect(html).toContain('&lt;high&gt;');
  expect(html).not.toContain('own tariff');
});

it('masks a home with its own tariff, unless the caller says otherwise', async () => {
  const { dir, path } = scratchFile();
  const terms = { energyWh: 20, priceMicroEurPerKwh: 5 };
  const [example] = findMethod('prosumer_getDecisions').example().result.steps;
  const plan = { ...example, step: 0, limitMicroEurPerKwh: 271_300, reason: 'pays 271300' };
  const talk = {
    ...terms,
    atMs: 0,
    step: 0,
    others: [],
    kind: 'accept',
    partner: 'p-0001',
    dialogue: '1/0',
    reason: 'below 271300',
  };
  writeFileSync(
    path,
    `${JSON.stringify({ step: 0, isWhole: true, plan, negotiations: [talk], hasOwnTariff: true })}\n`,
  );

  const trades = [{ ...terms, id: 'a', kind: 'P2P', step: 0, seller: 'p-0001', buyer: 'p-0000' }];
  const run = { data: { trades, settlements: [] }, calendar: { startMs: 0, stepMs: 3_600_000 }, steps: 1 };
  await writeDecisionFiles(dir, run, new Map([['p-0000', path]]));

  const text = readFileSync(join(dir, 'negotiation.json'), 'utf8');
  expect(JSON.parse(text).moves).toEqual([{ ...terms, home: 'p-0000', kind: 'accept', reason: null }]);
  expect(text).not.toContain('271300');
});

it("marks the steps that a home's record lacks, and gives the auction's mean price", async () => {
  const { dir, path } = scratchFile();
  const empty = { isWhole: true, plan: null, negotiations: [], hasOwnTariff: false };
  writeFileSync(path, `${JSON.stringify({ ...empty, step: 0 })}\n${JSON.stringify({ ...empty, step: 2 })}\n`);

  const trade = (kind, energyWh, priceMicroEurPerKwh, step = 1) => {
    return {
      id: `${kind}-${energyWh}`,
      seller: 'p-0000',
      buyer: 'p-0001',
      kind,
      step,
      energyWh,
      priceMicroEurPerKwh,
    };
  };
  const trades = [
    trade('P2P', 10, 5, 0),
    trade('P2P', 20, 5),
    trade('AUCTION', 300, 100),
    trade('AUCTION', 100, 200),
    trade('AUCTION', 100, 900, 2),
  ];
  const run = { data: { trades, settlements: [] }, calendar: { startMs: 0, stepMs: 3_600_000 }, steps: 4 };
  await writeDecisionFiles(dir, run, new Map([['p-0000', path]]));

  const rows = parse(readFileSync(join(dir, 'decisions.csv')), { columns: true });
  expect(rows.map(({ step, event }) => `${step} ${event}`)).toEqual(['1 missing', '3 missing']);
  expect(JSON.parse(readFileSync(join(dir, 'negotiation.json'), 'utf8'))).toMatchObject({
    tradeId: 'P2P-20',
    seller: { isRecorded: false },
    auction: { energyWh: 400, priceMicroEurPerKwh: 125 },
  });

  // A later report without records must not keep this one's decisions.
  await writeDecisionFiles(dir, run, new Map());
  expect(readdirSync(dir)).not.toContain('decisions.csv');
});

it("names a suspension, and takes the home's remainder from the chain", async () => {
  const { dir, path } = scratchFile();
  const [example] = findMethod('prosumer_getDecisions').example().result.steps;
  const plan = { ...example, step: 0, atMs: 1, side: 'ask', energyWh: 500, contractedWh: 400 };
  const end = {
    kind: 'end',
    atMs: 2,
    step: 0,
    others: [],
    partner: null,
    energyWh: null,
    priceMicroEurPerKwh: null,
    reason: 'to the auction',
  };
  writeFileSync(
    path,
    `${JSON.stringify({ step: 0, isWhole: true, plan, negotiations: [end], hasOwnTariff: false })}\n`,
  );

  const terms = { kind: 'P2P', step: 0, buyer: 'p-0001', priceMicroEurPerKwh: 5 };
  const trades = [
    { ...terms, id: 'a', seller: 'p-0000', energyWh: 120 },
    { ...terms, id: 'b', seller: 'p-0002', energyWh: 30 },
  ];
  const sanctions = [{ member: 'p-0000', kind: 'suspension', fromStep: 0, untilStep: 3 }];
  const data = { trades, sanctions, settlements: [] };
  const run = { data, calendar: { startMs: 0, stepMs: 3_600_000 }, steps: 1 };
  await writeDecisionFiles(dir, run, new Map([['p-0000', path]]));

  expect(parse(readFileSync(join(dir, 'decisions.csv')), { columns: true })).toMatchObject([
    { event: 'suspended', reason: expect.stringContaining('in steps 0 to 2') },
    { event: 'plan-sell' },
    { event: 'end', reason: '380 of 500 Wh are not traded, as the member is suspended' },
  ]);
});
