/** What a close of the test lane says before it numbers anything. */
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { afterEach, expect, it, vi } from 'vitest';
import * as ask from '../../ask.ts';
import { run as runCommand } from '../../testing/served-chain.ts';
import { close, run, setPrices } from './testing/lane-commands.ts';
import { setDay, startLane, testLane } from './testing/test-lane.ts';

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

const set =
  (changes: Record<number, object>) =>
  ({ edit }) =>
    edit(({ members }) => {
      for (const [i, keys] of Object.entries(changes)) Object.assign(members[i], keys);
    });
const exchangeMeters = set({ 1: { meter: 'shop' }, 2: { meter: 'flat' } });
const useShopIban = set({ 0: { iban: 'AT479999900000000003' } });
const debitShop = set({ 1: { iban: 'AT479999900000000003' } });
const addCharge = (text: string, amount: number) =>
  set({ 2: { charges: [{ month: '2026-12', text, amount }] } });

function zeroShop({ at, write }) {
  const text = readFileSync(at('downloads/shop.csv'), 'utf8');
  write('downloads/shop.csv', text.replace(/^(2026-12-(?:1[6-9]|[23]\d).*),2$/gm, '$1,0'));
}

it.each([
  [
    "a debit from another member's IBAN",
    debitShop,
    ['Flat'],
    /"Flat": its IBAN changes.*has the IBAN of "Shop"/,
  ],
  ['exchanged meters', exchangeMeters, ['Flat', 'Shop'], /"Flat": takes meter shop from "Shop"/],
  [
    "another member's download",
    ({ at }) => cpSync(at('downloads/shop.csv'), at('downloads/flat.csv')),
    ['Flat'],
    /from 720 kWh to 1488 kWh/,
  ],
  ['zeros from the 16th', zeroShop, ['Shop'], /no consumption at all from 2026-12-16 to 2026-12-31/],
  ['a charge in cents', addCharge('Key', 2500), ['Shop'], /one-off amount of 2500\.00/],
  ['a deleted mandate', set({ 1: { mandate: undefined } }), ['Flat'], /no longer has a mandate/],
  ['a mistyped last day', set({ 3: { left: '2026-11-30' } }), ['Loft'], /is no longer billed/],
  [
    "a producer's VAT",
    set({ 0: { vatPercent: 13 } }),
    ['Roof'],
    /VAT changes from 0 to 13 %.*without a date/,
  ],
  ['a price', (lane) => setPrices(lane, 0.35, 0.2), [null], /buyPerKwh changes from 0.25 to 0.35/],
  [
    "the community's IBAN",
    ({ edit }) => edit(({ billing }) => Object.assign(billing.issuer, { iban: 'AT209999900000000004' })),
    [null],
    /issuer.iban changes/,
  ],
])('names %s, and lets a script go on', async (_, slip, names, text) => {
  const lane = await startLane('paid');
  slip(lane);

  const { code, err, review } = await close(lane, '2026-12');
  expect([code, err]).toEqual([0, expect.stringMatching(text)]);
  expect(review.lines.map(({ name }) => name)).toEqual(names);
});

function exchangeIbans({ edit }) {
  edit(({ members: [roof, , shop] }) => {
    [roof.iban, shop.iban] = [shop.iban, roof.iban];
  });
}

it.each([
  ['shares', useShopIban],
  ['has exchanged', exchangeIbans],
])('stops a script at a payout to a member who %s an IBAN, until the holder is named', async (_, slip) => {
  const lane = await startLane('paid');
  slip(lane);
  expect(await close(lane, '2026-12')).toMatchObject({
    code: 7,
    err: expect.stringMatching(/error: "Roof" is due a payout, but has the iban of "Shop".*accountHolder/s),
  });

  set({ 0: { accountHolder: 'Shop' } })(lane);
  expect((await close(lane, '2026-12')).code).toBe(0);
});

it('names a shared IBAN in the first preview, unless one person pays for both', async () => {
  const lane = testLane();
  useShopIban(lane);
  expect((await lane.close('2026-11', 'preview')).err).toContain('"Roof": has the IBAN of "Shop"');

  set({ 0: { accountHolder: 'Shop' } })(lane);
  expect((await lane.close('2026-11', 'preview')).err).toBe('');
});

it('asks a terminal once, and not in an ordinary month', async () => {
  const lane = await startLane('paid');
  vi.spyOn(ask, 'canAsk').mockReturnValue(true);
  const question = vi.spyOn(ask, 'askYesNo').mockResolvedValue(false);
  expect(await lane.close('2026-12')).toMatchObject({
    code: 0,
    err: '',
    out: expect.stringContaining('Nothing is new or unusual since 2026-11.'),
  });

  setDay('2027-02-08');
  exchangeMeters(lane);
  setPrices(lane, 2.5, 2);
  expect((await lane.close('2027-01')).err).toContain('nothing was issued');
  expect(question).toHaveBeenCalledOnce();
  expect(existsSync(lane.at('billing/journal/000004'))).toBe(false);
});

it.each([
  ['a last day', set({ 3: { left: '2026-12-20' } }), false],
  [
    'a dated price',
    ({ edit }) =>
      edit(({ billing }) => Object.assign(billing, { changes: [{ from: '2026-12-15', buyPerKwh: 0.28 }] })),
    false,
  ],
  ['a new price', (lane) => setPrices(lane, 0.28, 0.2), false],
  ['a new IBAN', set({ 0: { iban: 'NL91ABNA0417164300' } }), false],
  ['a charge', addCharge('Key', 25), false],
  [
    'a new tenant',
    ({ edit }) =>
      edit(({ members }) => {
        members[3].left = '2026-11-30';
        members.push({ name: 'Attic', meter: 'loft', joined: '2026-12-01' });
      }),
    false,
  ],
  ['exchanged meters', exchangeMeters, true],
  ["another member's IBAN", useShopIban, true],
  ['zeros from the 16th', zeroShop, true],
  ['a slipped decimal point', (lane) => setPrices(lane, 0.25, 0.02), true],
])('prints %s in a terminal, and asks only if it is a doubt', async (_, change, isDoubt) => {
  const lane = await startLane('paid');
  vi.spyOn(ask, 'canAsk').mockReturnValue(true);
  const question = vi.spyOn(ask, 'askYesNo').mockResolvedValue(false);
  change(lane);

  const { code, err } = await lane.close('2026-12');
  expect([code === 0, question.mock.calls.length]).toEqual([!isDoubt, Number(isDoubt)]);
  expect(err).toContain('check what is new or unusual');
});

it('asks nothing with --yes, and saves no layout', async () => {
  const lane = await startLane('paid');
  vi.spyOn(ask, 'canAsk').mockReturnValue(true);
  const question = vi.spyOn(ask, 'askYesNo').mockResolvedValue(false);
  debitShop(lane);
  lane.write(
    'downloads/flat.csv',
    readFileSync(lane.at('downloads/flat.csv'), 'utf8').replace('import_kw', 'Bezug (kW)'),
  );

  const { code, err } = await lane.billing(
    'close',
    '--month=2026-12',
    '--readings',
    lane.at('downloads'),
    '--yes',
  );
  expect([code, err]).toEqual([0, expect.stringMatching(/is not confirmed.*has the IBAN of "Shop"/s)]);
  expect(question).not.toHaveBeenCalled();
  expect(readFileSync(lane.at('community.json5'), 'utf8')).not.toContain('fileChoices');
});

it("warns of any text that a PDF's font lacks", async () => {
  const lane = await startLane('paid');
  addCharge('入会金', 25)(lane);
  expect((await close(lane, '2026-12')).err).toContain('the PDF shows "入会金"');

  set({ 3: { address: '東京' } })(lane);
  expect((await run(lane, 'remind')).err).toContain('the PDF shows "東京"');
});

it('quotes a name in a suggested command for the shell', async () => {
  const lane = await startLane('paid');
  set({
    0: {
      name: 'Roof $5 `x` & Co',
      account: 'Roof',
      vatPercent: 13,
      openingBalance: 1,
      meter: ['roof', 'shed'],
    },
  })(lane);

  const { err } = await lane.close('2026-11', 'preview');
  expect(err.match(/--update .{18}/g)).toEqual(Array(3).fill("--update 'Roof $5 `x` & Co'"));
});

it('asks in `community init` only with a spreadsheet, which no earlier script names', async () => {
  const { at } = testLane();
  vi.spyOn(ask, 'canAsk').mockReturnValue(true);
  const asked = vi.spyOn(ask, 'askSeveral').mockImplementation((use) => use(async () => ''));
  const init = ['community', 'init', '--from', at('downloads'), '--time-zone=UTC', '--out', at('new.json5')];

  expect((await runCommand(...init)).out).toContain('--members members.xlsx --force');
  expect(asked).not.toHaveBeenCalled();

  await runCommand(...init, '--members', at('members.xlsx'), '--force');
  expect(asked).toHaveBeenCalledOnce();
});

it.each(['preview', 'close'])('names --community if `%s` finds no node', async (verb) => {
  const { at } = testLane();
  for (const name of ['XDG_STATE_HOME', 'WATTMESH_DATA_DIR']) vi.stubEnv(name, at('empty'));

  const { err } = await runCommand('billing', verb, '--month=2026-11');
  expect(err).toMatch(/NODE_NONE.*give --community FILE/s);
  expect(err).not.toContain('testnet');
});
