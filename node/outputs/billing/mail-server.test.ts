import { once } from 'node:events';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { describe, expect, it, onTestFinished } from 'vitest';
import { MailServer } from './mail-server.ts';

const HANG_UP = 'hang up';
const NAMES = ['a', 'b', 'c', 'd', 'e', 'f', 'g'];
const USUAL = { EHLO: '250-mock\r\n250 AUTH PLAIN', AUTH: '235 welcome', DATA: '354 go on', QUIT: '221 bye' };

/** `reply(command, facts)` may replace the usual answer. The end of a mail is the command `.`. */
function serve(socket, seen, reply) {
  const session = { carried: 0, refused: 0, to: '' };
  let isData = false;

  socket.on('error', () => socket.destroy()).write('220 mock\r\n');
  createInterface(socket)
    .on('error', () => socket.destroy())
    .on('line', (line) => {
      if (isData && line !== '.') return;

      const command = line.slice(0, 4);
      if (command === 'AUTH') seen.logins++;
      if (command === 'RCPT') {
        session.to = /<(\w)/.exec(line)[1];
        seen.asked.push(session.to);
      }

      const answer = reply(command, { ...session, ...seen }) || USUAL[command] || '250 ok';
      isData = answer.startsWith('354');
      if (/^[45]/.test(answer)) session.refused++;
      if (command === '.' && !/^[45]/.test(answer)) {
        seen.taken.push(session.to);
        session.carried++;
      }

      if (answer === HANG_UP) socket.destroy();
      else if (/^(?:421|221)/.test(answer)) socket.end(`${answer}\r\n`);
      else socket.write(`${answer}\r\n`);
    });
}

/** Sends one mail to each name, until the run has to end. */
async function sendAll(reply) {
  const seen = { logins: 0, asked: [], taken: [] };
  const listener = createServer({ noDelay: true }, (socket) => serve(socket, seen, reply)).listen(
    0,
    '127.0.0.1',
  );
  await once(listener, 'listening');
  const server = new MailServer({
    host: '127.0.0.1',
    port: listener.address().port,
    login: { user: 'u', pass: 'p' },
  });
  onTestFinished(() => {
    server.close();
    listener.close();
  });

  const deliveries = [];
  for (const name of NAMES) {
    deliveries.push(
      await server.send({ from: 'office@example.org', to: `${name}@example.org`, text: 'Hello' }),
    );
    if (!['sent', 'failed'].includes(deliveries.at(-1).status)) break;
  }

  const statuses = deliveries.map(({ status }) => status).join(' ');
  return {
    logins: seen.logins,
    asked: seen.asked.join(''),
    taken: seen.taken.join(''),
    statuses,
    error: deliveries.at(-1).error,
  };
}

it('sends all mails after one login', async () => {
  expect(await sendAll(() => null)).toMatchObject({ logins: 1, taken: 'abcdefg' });
});

it.each([
  ['MAIL', '421 too many messages'],
  ['MAIL', '452 4.4.5 too many messages'],
  ['MAIL', '550 too many messages in one session'],
  ['MAIL', HANG_UP],
  ['RCPT', '452 too many recipients'],
  ['RCPT', '550 5.5.3 too many recipients'],
  ['RCPT', '550 too many messages in one session'],
  ['DATA', '554 too many messages'],
  ['.', '554 5.7.1 too many messages'],
  ['.', '451 try again'],
])(
  'delivers each mail once if a connection takes three, and then answers %s with "%s"',
  async (at, answer) => {
    const result = await sendAll((command, { carried }) => command === at && carried === 3 && answer);

    expect(result).toMatchObject({ logins: 3, taken: 'abcdefg', statuses: Array(7).fill('sent').join(' ') });
  },
);

describe('a refusal of one mail stops no other', () => {
  it.each([
    ['RCPT', '550 5.1.1 no such user', 1],
    ['RCPT', '550 no such user', 2],
    ['RCPT', '452 4.2.2 mailbox full', 1],
    ['RCPT', '450 greylisted', 2],
    ['.', '552 too large', 1],
  ])('if %s gets "%s"', async (at, answer, logins) => {
    const result = await sendAll((command, { to }) => command === at && 'cd'.includes(to) && answer);

    expect(result).toMatchObject({
      logins,
      taken: 'abefg',
      statuses: 'sent sent failed failed sent sent sent',
    });
    expect(result.asked).toBe(logins === 1 ? 'abcdefg' : 'abccdefg');
  });

  it.each(['RCPT', '.'])('if a run begins with mails whose %s is deferred', async (at) => {
    const result = await sendAll(
      (command, { to }) => command === at && 'abcd'.includes(to) && '451 4.3.0 later',
    );

    expect(result).toMatchObject({ logins: 1, taken: 'efg' });
  });

  it('if the server hangs up after two errors', async () => {
    const result = await sendAll((command, { to, refused }) => {
      if (command === 'MAIL' && refused === 2) return '421 too many errors';
      return command === 'RCPT' && 'abc'.includes(to) && '550 no such user';
    });

    expect(result).toMatchObject({ logins: 2, taken: 'defg' });
  });
});

describe('a server that takes no more ends the run after one more login', () => {
  it.each([
    ['MAIL', '421 try later', 'sent sent ready'],
    ['MAIL', '550 quota exceeded', 'sent sent ready'],
    ['RCPT', '452 4.5.3 quota exceeded', 'sent sent ready'],
    ['RCPT', '450 4.7.1 quota exceeded', 'sent sent failed failed ready'],
    ['.', '451 quota exceeded', 'sent sent ready'],
    ['.', '550 5.4.5 daily quota exceeded', 'sent sent ready'],
  ])('if %s gets "%s"', async (at, answer, statuses) => {
    const result = await sendAll((command, { taken }) => command === at && taken.length === 2 && answer);

    expect(result).toMatchObject({
      logins: 2,
      taken: 'ab',
      statuses,
      error: expect.stringContaining(answer),
    });
  });

  it('if that login is refused', async () => {
    const result = await sendAll((command, { carried, logins }) => {
      if (command === 'AUTH' && logins > 1) return '454 4.7.0 too many logins';
      return command === 'MAIL' && carried === 1 && HANG_UP;
    });

    expect(result).toMatchObject({
      logins: 2,
      statuses: 'sent ready',
      error: expect.stringContaining('454'),
    });
  });
});

it('does not repeat a mail whose end got no answer', async () => {
  const result = await sendAll((command, { to }) => command === '.' && to === 'b' && HANG_UP);

  expect(result).toMatchObject({ logins: 1, taken: 'ab', statuses: 'sent unknown' });
});
