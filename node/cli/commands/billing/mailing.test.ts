/** What the mail server takes decides how `billing send` ends. The server's replies are scripted. */
import SMTPConnection from 'nodemailer/lib/smtp-connection';
import { beforeEach, expect, it, vi } from 'vitest';
import * as closing from '../../../outputs/billing/invoices/close.ts';
import { enterSandbox } from '../../testing/sandbox.ts';
import { startLane } from './testing/test-lane.ts';

const ADDRESSES = ['roof@example.org', 'flat@example.org', 'shop@bäckerei.example', 'loft@example.org'];

beforeEach(enterSandbox);

/** Takes `quota` mails, and defers every further recipient. */
function scriptServer(quota) {
  const server = { quota, connections: 0, taken: [] };
  const deferral = Object.assign(new Error('450 quota used up'), { command: 'RCPT TO', responseCode: 450 });
  const { prototype } = SMTPConnection;

  vi.spyOn(prototype, 'connect').mockImplementation((done) => {
    server.connections++;
    done();
  });
  vi.spyOn(prototype, 'send').mockImplementation(({ to }, _, done) => {
    if (server.taken.length >= server.quota) return done(deferral);

    server.taken.push(...to);
    done();
  });
  vi.spyOn(prototype, 'reset').mockImplementation((done) => done());
  vi.spyOn(prototype, 'quit').mockReturnValue();
  return server;
}

/** Printing the invoices would take seconds, so their files are empty. */
async function closeNovember() {
  const lane = await startLane('closed');
  lane.edit(({ billing, members }) => {
    billing.smtp = { host: '127.0.0.1' };
    for (const [i, member] of members.entries()) member.email = ADDRESSES[i];
  });

  vi.spyOn(closing, 'restoreDocuments').mockResolvedValue([]);
  for (const number of [1, 2, 3, 4]) lane.write(`billing/2026-11/2026-0000${number}.pdf`, '');
  return () => lane.billing('send', '--month', '2026-11', '--confirm');
}

it('stops at the third deferred recipient, and sends the rest later over one connection', async () => {
  const send = await closeNovember();
  const server = scriptServer(1);

  const { code, err } = await send();
  expect([code, server.connections]).toEqual([1, 2]);
  expect(err).toContain('takes no more for now (450 quota used up); 3 mail(s) are left');
  expect(err).toMatch(/wattmesh billing send --month 2026-11 --community .* --confirm\n/);

  server.quota = Infinity;
  expect([(await send()).code, server.connections]).toEqual([0, 3]);
  expect(server.taken).toEqual([
    'roof@example.org',
    'flat@example.org',
    'shop@xn--bckerei-5wa.example',
    'loft@example.org',
  ]);
});
