/** Reads what a router sends: search answers, its description, and the answers to actions. */
import { XMLParser } from 'fast-xml-parser';

const CONNECTION_SERVICE = /^urn:schemas-upnp-org:service:WAN(?:IP|PPP)Connection:\d$/;
const MAX_SERVICES = 8;
const MAX_FIELD_CHARS = 64;

export interface Service {
  readonly type: string;
  readonly controlUrl: URL;
}

/**
 * Parses an HTTP URL; null unless it is on `host`. Any device on the network can answer, so none may direct the node to
 * another host.
 */
function parseUrlOnHost(text: string, host: string, base?: URL): URL | null {
  const url = URL.canParse(text, base?.href) ? new URL(text, base) : null;
  return url?.hostname === host && url.protocol === 'http:' ? url : null;
}

function parseXml(xml: string): unknown {
  return new XMLParser({ parseTagValue: false, removeNSPrefix: true, processEntities: false }).parse(xml);
}

function findElements(tree: unknown, name: string): unknown[] {
  if (typeof tree !== 'object' || tree === null) return [];
  return Object.entries(tree).flatMap(([key, value]) => (key === name ? value : findElements(value, name)));
}

function findText(tree: unknown, name: string): string {
  return findElements(tree, name).find((value) => typeof value === 'string') ?? '';
}

/** Returns the URL of the sender's description. */
export function readSearchAnswer(text: string, sender: string): URL | null {
  return parseUrlOnHost(/^location:[ \t]*(\S+)/im.exec(text)?.[1] ?? '', sender);
}

/** Returns the services that forward ports. Throws for broken XML. */
export function readDescription(xml: string, location: URL): Service[] {
  const tree = parseXml(xml);
  const base = parseUrlOnHost(findText(tree, 'URLBase'), location.hostname) ?? location;

  const services = findElements(tree, 'service').flatMap((service) => {
    const type = findText(service, 'serviceType');
    const controlUrl = parseUrlOnHost(findText(service, 'controlURL'), location.hostname, base);
    return controlUrl !== null && CONNECTION_SERVICE.test(type) ? [{ type, controlUrl }] : [];
  });
  return services.slice(0, MAX_SERVICES);
}

/** Returns a field as short, printable text, which is empty if the field is missing. Throws for broken XML. */
export function readField(xml: string, name: string): string {
  return findText(parseXml(xml), name)
    .slice(0, MAX_FIELD_CHARS)
    .replace(/[^\x20-\x7e]/g, '?');
}
