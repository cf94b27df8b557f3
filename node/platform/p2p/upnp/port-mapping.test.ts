/** Router behaviour that miniupnpd does not have. `behind-routers.e2e.test.ts` covers the rest, and the search. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { createPortMapping } from './port-mapping.ts';

const describeService = (name: string): string =>
  `<service><serviceType>urn:schemas-upnp-org:service:WAN${name}Connection:1</serviceType><controlURL>${name}</controlURL></service>`;

/** A DSL router with an unused IP service, which grants only permanent leases. */
async function askRouter(
  outside: string,
  description = `<root>${describeService('IP')}${describeService('PPP')}</root>`,
) {
  const leases: string[] = [];
  const server = createServer(async (request, response) => {
    const body = await text(request);
    const lease = /<NewLeaseDuration>(\d+)/.exec(body)?.[1];
    const refuse = (code: number) => response.writeHead(500).end(`<errorCode>${code}</errorCode>`);
    if (lease !== undefined) leases.push(lease);

    if (body === '') response.end(description);
    else if (request.url !== '/PPP') refuse(501);
    else if (Number(lease) > 0) refuse(725);
    else response.end(`<NewExternalIPAddress>${outside}</NewExternalIPAddress>`);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');

  const events = new EventTarget();
  const mapping = createPortMapping({
    listen: '/ip4/0.0.0.0/tcp/4001',
    announce: ['/dns4/home.test/tcp/4001'],
    upnp: { gateways: [`http://127.0.0.1:${server.address().port}/root.xml`] },
    log: () => events.dispatchEvent(new Event('result')),
  });
  onTestFinished(() => mapping.stop().then(() => void server.close()));

  mapping.start();
  await once(events, 'result');
  return { leases, failure: mapping.failure() };
}

test('uses the line that is connected, and a permanent lease if there is no other', async () => {
  expect(await askRouter('203.0.113.7')).toEqual({ leases: ['3600', '0'], failure: null });
});

test("names the provider's NAT although the router maps the port", async () => {
  expect((await askRouter('100.70.1.7')).failure).toEqual({
    cause: expect.stringMatching(/another NAT.*100\.70\.1\.7/),
    remedy: expect.stringContaining('public IPv4 address'),
  });
});

test.each([
  ['no service that forwards ports', '<html>Log in</html>'],
  ['too long', ' '.repeat(300_000)],
  ['can be used', '<root><!--'],
])('reports a useless description: %s', async (cause, description) => {
  expect((await askRouter('203.0.113.7', description)).failure?.cause).toContain(cause);
});
