/** Runs a command against nodes in this process, each served at a URL of its own. */
import type { Fixture } from '../../../../../daemon/api/testing/access.ts';
import { run, serve } from '../../../../testing/served-chain.ts';

type Node = Pick<Fixture, 'call' | 'fail'>;

/** In the output, the nodes' URLs read URL1 and URL2. */
export async function runWith(nodes: readonly Node[], toWords: (urls: string[]) => string[]) {
  const servers = await Promise.all(nodes.map(serve));
  const urls = servers.map(({ url }) => url);
  const hideUrls = (text: string) => urls.reduce((rest, url, i) => rest.replaceAll(url, `URL${i + 1}`), text);

  try {
    const { code, out, err } = await run(...toWords(urls));
    return { code, out: hideUrls(out), err: hideUrls(err) };
  } finally {
    for (const server of servers) server.close();
  }
}

export function compare(first: Node, second: Node, ...flags: string[]) {
  return runWith([first, second], (urls) => ['chain', 'compare', ...urls, ...flags]);
}

export async function compareAsJson(first: Node, second: Node, ...flags: string[]) {
  const { code, out, err } = await compare(first, second, '--json', ...flags);
  if (out === '') throw new Error(err);
  return { code, ...JSON.parse(out) };
}
