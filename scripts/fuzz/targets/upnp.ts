/** What a device on the home network may answer to the search for a router. */
import { readDescription, readField, readSearchAnswer } from '../../../node/platform/p2p/upnp/documents.ts';
import { bytesOfTexts, invariant, type Target, textOf } from '../interface.ts';

const HOST = '192.168.1.1';
const SEEDS = [HOST, '192.0.2.1'].flatMap((host) => [
  `HTTP/1.1 200 OK\r\nLOCATION: http://${host}:5000/root.xml\r\n\r\n`,
  `<root><URLBase>http://${host}/</URLBase><service><serviceType>urn:schemas-upnp-org:service:WANIPConnection:1</serviceType><controlURL>//${host}/control</controlURL></service></root>`,
]);

function run(input: Uint8Array): string {
  const text = textOf(input);
  const location = readSearchAnswer(text, HOST);
  invariant(location === null || location.hostname === HOST, 'a search answer leads to another host');

  let field: string;
  try {
    field = readField(text, 'controlURL');
  } catch {
    return 'broken';
  }
  invariant(/^[ -~]{0,64}$/.test(field), 'a field is long or unprintable');

  const services = readDescription(text, new URL(`http://${HOST}/root.xml`));
  invariant(
    services.every(({ controlUrl }) => controlUrl.hostname === HOST),
    'a description leads to another host',
  );
  if (location !== null) return 'location';
  return services.length > 0 ? 'service' : 'nothing';
}

export const upnpTarget: Target = {
  name: 'p2p-upnp',
  about: "a router's answers: they lead to no other host, and their text is printable",
  maxBytes: 2048,
  briefRuns: 200,
  mustReach: ['location', 'service', 'nothing'],
  open: () => ({ seeds: bytesOfTexts(SEEDS), words: bytesOfTexts(['@', '//', '<service>', '\\']), run }),
};
