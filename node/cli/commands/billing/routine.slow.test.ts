/** Bank statements, mail and the guide. January's amounts due are -35.40, 15.19 and 41.98. */
import { SMTPServer } from 'smtp-server';
import { expect, it, onTestFinished, vi } from 'vitest';
import { run } from '../../testing/served-chain.ts';
import { camt, GUIDE, purpose, street } from './testing/street.ts';

const BAKERY_IBAN = 'NL91ABNA0417164300';
const JANUARY = [
  ['2027-03-19', -35.4, '<TxDtls><Refs><EndToEndId>2027-00001</EndToEndId></Refs></TxDtls>'],
  ['2027-03-10', 15.19, purpose('Rg. 2027 00 002 danke')],
  ['2027-03-19', 41.98, purpose('electricity', BAKERY_IBAN)],
];

/** `behaviour.refuse`: an address to reject. `behaviour.hangUp`: take a mail, but close without answering. `behaviour.quota`: the mails that it takes in all. */
async function mailServer(edit, behaviour = {}) {
  const mails = [];
  const server = new SMTPServer({
    allowInsecureAuth: true,
    disableReverseLookup: true,
    disabledCommands: ['STARTTLS'],
    onAuth: ({ password }, _, done) =>
      done(password === 'secret' ? null : new Error('wrong password'), { user: 1 }),
    onMailFrom: (_from, _session, done) =>
      done(
        mails.length >= behaviour.quota
          ? Object.assign(new Error('quota used up'), { responseCode: 451 })
          : null,
      ),
    onRcptTo: ({ address }, _, done) =>
      done(address === behaviour.refuse ? new Error('no such mailbox') : null),
    async onData(stream, { envelope }, done) {
      mails.push({
        to: envelope.rcptTo.map(({ address }) => address).join(),
        text: (await stream.toArray()).join(''),
      });
      if (!behaviour.hangUp) return done();
      for (const connection of server.connections) connection.close();
    },
  });
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  vi.stubEnv('WATTMESH_SMTP_PASSWORD', 'secret');
  onTestFinished(() => {
    vi.unstubAllEnvs();
    server.close();
  });
  edit(({ billing }) =>
    Object.assign(billing.smtp, { host: '127.0.0.1', port: server.server.address().port }),
  );
  return mails;
}

it('follows the guide from downloads to sent invoices in four commands', async () => {
  const { close, at, write, edit } = street();
  const mails = await mailServer(edit);
  await close('2027-01');
  write('statement.xml', camt(JANUARY));
  const commands = /```sh\n(.*?)\n```/s.exec(GUIDE)[1].split('\n');
  expect(commands).toHaveLength(4);
  const words = commands.map((line) =>
    line
      .split(' ')
      .slice(1)
      .map((word) => (/\.|^downloads$/.test(word) ? at(word) : word)),
  );
  for (const argv of words) expect(await run(...argv)).toMatchObject({ code: 0, err: '' });
  expect(mails).toEqual([]);
  for (const sent of [3, 0])
    expect((await run(...words[3], '--confirm')).out).toContain(sent ? 'Sent 3' : 'nothing to send');
  expect(mails.map(({ to }) => to)).toEqual(['hall@example.org', 'flat@example.org', 'bakery@example.org']);
  // 84 kWh at 0.12 and the fee, with VAT. January is paid.
  expect(mails[1].text).toMatch(
    /Subject: Rechnung 2027-00005.*Zu zahlen: 13,90 EUR.*application\/pdf.*JVBERi/s,
  );
});

it('never sends an email twice, whatever the server does', async () => {
  const { close, billing, edit } = street();
  const behaviour = { refuse: 'hall@example.org', hangUp: true };
  const mails = await mailServer(edit, behaviour);
  await close('2027-01');
  const send = (...rest) => billing('send', '--month', '2027-01', '--confirm', ...rest);
  const statuses = async (...rest) => (await send(...rest)).mails.map(({ status }) => status);
  vi.stubEnv('WATTMESH_SMTP_PASSWORD', 'wrong');
  expect((await send()).err).toMatch(/nothing was sent.*an app password or an administrator's permission/s);
  vi.stubEnv('WATTMESH_SMTP_PASSWORD', 'secret');
  expect(await statuses()).toEqual(['failed', 'unknown', 'ready']);
  Object.assign(behaviour, { refuse: null, hangUp: false });
  edit(({ members }) => Object.assign(members[2], { email: 'a@example.org, b@example.org' }));
  expect(await send()).toMatchObject({
    code: 1,
    mails: [{ status: 'sent' }, { status: 'unknown' }, { status: 'bad-address' }],
  });
  expect(await statuses('--again', '2027-00002')).toEqual(['sent']);
  expect(mails.map(({ to }) => to)).toEqual(['flat@example.org', 'hall@example.org', 'flat@example.org']);
});

/** Runs the commands of a remedy as they are printed. */
async function followRemedy(err) {
  for (const [, line] of err.matchAll(/wattmesh (billing .*?--confirm)/g)) {
    const words = line.match(/'[^']*'|\S+/g).map((word) => word.replaceAll("'", ''));
    expect((await run(...words)).code).toBe(0);
  }
}

it('stops at a quota with the words of the server, and goes on with the printed command', async () => {
  const { close, at, edit } = street();
  const behaviour = { quota: 1 };
  const mails = await mailServer(edit, behaviour);
  edit(({ members }) => Object.assign(members[2], { email: 'bakery@bäckerei.example' }));
  await close('2027-01');

  const stopped = await run(
    'billing',
    'send',
    '--community',
    at('community.json5'),
    '--month',
    '2027-01',
    '--confirm',
  );
  expect(stopped.code).toBe(1);
  expect(stopped.err).toMatch(/451 quota used up.*2 mail\(s\) are left/s);

  behaviour.quota = Infinity;
  await followRemedy(stopped.err);
  expect(mails.map(({ to }) => to)).toEqual([
    'hall@example.org',
    'flat@example.org',
    'bakery@bäckerei.example',
  ]);
  expect(mails[2].text).toContain('<bakery@xn--bckerei-5wa.example>');
});

it('goes on with repeated reminders without repeating those that left', async () => {
  const { close, at, edit } = street(({ members }) => delete members[2].mandate);
  const behaviour = { quota: 3 };
  const mails = await mailServer(edit, behaviour);
  await close('2027-01');
  vi.setSystemTime('2027-03-25T10:00Z');
  const remind = (...rest) =>
    run('billing', 'remind', '--community', at('community.json5'), '--confirm', ...rest);
  await remind();

  const { err } = await remind('--again');
  behaviour.quota = Infinity;
  await followRemedy(err);

  expect(mails.map(({ to }) => to.split('@')[0])).toEqual(['flat', 'bakery', 'flat', 'bakery']);
});

it('mails a reminder once per deadline', async () => {
  const { close, billing, edit, write } = street();
  const mails = await mailServer(edit);
  await close('2027-01');
  const remind = async (day, ...rest) => {
    vi.setSystemTime(`${day}T10:00Z`);
    return (await billing('remind', '--confirm', ...rest)).mails.map(({ status }) => status);
  };

  expect(await remind('2027-03-19')).toEqual([]);
  expect(await remind('2027-03-25')).toEqual(['sent']);
  expect(mails[0].text).toMatch(/Subject: Zahlungserinnerung.*15,19 EUR.*08\.04\.2027.*application\/pdf/s);
  expect(await remind('2027-04-08')).toEqual(['already-sent']);
  expect(await remind('2027-04-09')).toEqual(['sent']);

  await billing('pay', '--file', write('a.xml', camt(JANUARY)));
  expect(await remind('2027-04-09', '--again')).toEqual([]);
});

it('books a payment once, in whichever statement and format it appears', async () => {
  const { close, billing, write } = street();
  await close('2027-01');
  const pay = (name, text) => billing('pay', '--file', write(name, text));
  expect(await pay('a.xml', camt(JANUARY.slice(0, 2)))).toMatchObject({
    open: [{ name: 'Bakery', amountDue: 41.98 }],
  });
  expect(await pay('b.xml', camt(JANUARY))).toMatchObject({
    payments: [{ cents: 4198 }],
    alreadyBooked: { length: 2 },
    open: [],
  });
  const csv =
    'Buchungstag;Verwendungszweck;Betrag\n19.03.2027;2027-00001;-35,40\n11.03.2027;2027-00002;15,19\n';
  expect(await pay('c.csv', csv)).toMatchObject({
    payments: [],
    alreadyBooked: { length: 1 },
    unmatched: [{ reason: expect.stringContaining('booked on 2027-03-10') }],
  });
});

it('lists doubtful transactions and changes nothing', async () => {
  const { close, billing, write } = street();
  await close('2027-01');
  const doubtful = [
    [15.19, purpose('a gift')],
    [15.19, purpose('2027-00002', BAKERY_IBAN)],
    [57.17, purpose('2027-00002 and 2027-00003')],
    [10, purpose('no number', BAKERY_IBAN)],
    [-99, purpose("electrician's invoice 2027-00002")],
    [35.4, purpose('2027-00001')],
    [0, purpose('2027-00002')],
  ];
  const statement = write('a.xml', camt(doubtful.map((entry) => ['2027-03-10', ...entry])));
  expect(await billing('pay', '--file', statement)).toMatchObject({
    code: 0,
    payments: [],
    unmatched: { length: 7 },
  });
});

it('does not double a debt when only the return of its debit is booked', async () => {
  const { close, billing, write } = street();
  await close('2027-01');
  await billing('pay', '--file', write('a.xml', camt([['2027-03-22', -41.98, purpose('2027-00003')]])));
  expect((await close('2027-02')).bills[2]).toMatchObject({ total: 38.09, amountDue: 80.07 });
});

it('lists a debit that arrives minus a fee, and recognises payments after the next close', async () => {
  const { close, billing, write } = street(({ members }) =>
    Object.assign(members[1], { iban: 'IT60X0542811101000000123456' }),
  );
  await close('2027-01');
  const statement = camt([
    ['2027-03-19', 41.68, purpose('2027-00003')],
    ['2027-03-19', 15.19, purpose('no number', 'IT60X0542811101000000123456')],
  ]);
  const { unmatched } = await billing('pay', '--file', write('a.xml', statement));
  await billing('pay', '--assign', unmatched[0].id, '--order', '2027-00003');
  expect((await close('2027-02')).bills.slice(1)).toMatchObject([{ amountDue: 13.9 }, { amountDue: 38.09 }]);
  expect(await billing('pay', '--file', write('a.xml', statement))).toMatchObject({
    payments: [],
    unmatched: [],
  });
});

it('collects a returned or unexecuted order again, and takes instalments by hand', async () => {
  const { close, billing, write, read } = street();
  await close('2027-01');
  const batch = /<PmtInfId>.*?<\/PmtInfId>/.exec(read('billing/2027-01/direct-debits.xml'))[0];
  const byHand = (amount, ...rest) =>
    billing('pay', '--member', 'Flat 1', '--amount', amount, '--reference', 'Cash', ...rest);
  expect(await byHand('5')).toMatchObject({ payments: [{ cents: 500 }] });
  expect(await byHand('5')).toMatchObject({ payments: [] });
  expect((await byHand('5', '--date', '2027-04-05')).err).toContain('POSTING_DUPLICATE');
  expect((await byHand('6')).err).toContain('POSTING_DUPLICATE');
  const statement = camt([
    ['2027-03-01', 5, purpose('2027-00002')],
    ['2027-03-19', 41.98, `<Btch>${batch}</Btch>`],
    ['2027-03-22', -41.98, purpose('returned 2027-00003')],
  ]);
  expect(await billing('pay', '--file', write('a.xml', statement))).toMatchObject({
    payments: { length: 2 },
    unmatched: [{ cents: 500 }],
  });
  await billing('pay', '--not-executed', '2027-00001');
  expect((await close('2027-02')).bills.map(({ amountDue }) => amountDue)).toEqual([-67.2, 24.09, 80.07]);
});
