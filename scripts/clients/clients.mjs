/**
 * What programs of others do with a node: each calls by name and by position, asks for something that is not there, and
 * gives back what it got. `testnet/e2e/clients.e2e.test.ts` compares.
 *
 * The packages are no part of the project: npm run test:clients installs them here.
 */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const run = promisify(execFile);

/** @typedef {{ version: string, genesis: unknown, positional: unknown, refusal: { code: number, message: string } }} Seen */

/** @type {Record<string, (url: string) => Promise<Seen>>} */
export const CLIENTS = {
  async viem(url) {
    const { createClient, http } = await import('viem');
    const client = createClient({ transport: http(url, { retryCount: 0, batch: true }) });
    const call = (method, params) => client.request({ method, params });
    const [version, genesis, positional] = await Promise.all([
      call('web3_clientVersion'),
      call('chain_getBlock', { height: 0 }),
      call('chain_getBlock', [0]),
    ]);
    const error = await call('eth_blockNumber').catch((thrown) => thrown);
    const { code, message } = error.walk?.((at) => typeof at.code === 'number' && at.data) ?? error;
    return { version, genesis, positional, refusal: { code, message: String(error.details ?? message) } };
  },

  async ethers(url) {
    const { JsonRpcProvider } = await import('ethers');
    const provider = new JsonRpcProvider(url);
    try {
      const version = await provider.send('web3_clientVersion', []);
      const genesis = await provider.send('chain_getBlock', { height: 0 });
      const positional = await provider.send('chain_getBlock', [0]);
      const thrown = await provider.send('eth_blockNumber', []).catch((error) => error);
      return { version, genesis, positional, refusal: thrown.error };
    } finally {
      provider.destroy();
    }
  },

  async jayson(url) {
    const { default: jayson } = await import('jayson/promise/index.js');
    const client = jayson.Client.http(url);
    const ask = async (method, params) => (await client.request(method, params)).result;
    const { error } = await client.request('eth_blockNumber', []);
    return {
      version: await ask('web3_clientVersion', []),
      genesis: await ask('chain_getBlock', { height: 0 }),
      positional: await ask('chain_getBlock', [0]),
      refusal: error,
    };
  },

  async 'open-rpc'(url) {
    const { Client, RequestManager, WebSocketTransport } = await import('@open-rpc/client-js');
    const client = new Client(new RequestManager([new WebSocketTransport(url.replace('http', 'ws'))]));
    try {
      const ask = (method, params) => client.request({ method, params });
      const { code, message } = await ask('eth_blockNumber', []).catch((error) => error);
      return {
        version: await ask('web3_clientVersion', []),
        genesis: await ask('chain_getBlock', { height: 0 }),
        positional: await ask('chain_getBlock', [0]),
        refusal: { code, message },
      };
    } finally {
      client.close();
    }
  },

  async cast(url) {
    const program = fileURLToPath(new URL('./node_modules/.bin/cast', import.meta.url));
    // Its launcher ends with 0 whatever came of the call.
    const ask = (...argv) => run(program, [...argv, '--rpc-url', url]).catch((error) => error);
    const cast = async (...argv) => (await ask(...argv)).stdout.trim();
    const { stderr } = await ask('rpc', 'eth_blockNumber');
    const [, code, message] = /error code (-\d+): ([^\n]+)/.exec(stderr) ?? [];
    return {
      version: await cast('client'),
      genesis: JSON.parse(await cast('rpc', 'chain_getBlock', '--raw', '{"height":0}')),
      positional: JSON.parse(await cast('rpc', 'chain_getBlock', '0')),
      refusal: { code: Number(code), message },
    };
  },
};

/** What the schema of OpenRPC finds wrong with a document; empty: nothing. */
export async function openRpcErrors(document) {
  const { default: Ajv } = await import('ajv');
  const { openrpcDocument } = await import('@open-rpc/meta-schema');
  const { jsonSchema } = await import('@json-schema-tools/meta-schema');
  const ajv = new Ajv({ strict: false, allErrors: true, logger: false });
  ajv.addMetaSchema(jsonSchema);
  // It names that schema with a slash at the end and without one.
  const text = JSON.stringify(openrpcDocument).replaceAll('schema.tools"', 'schema.tools/"');
  const validate = ajv.compile(JSON.parse(text));
  validate(document);
  return (validate.errors ?? [])
    .slice(0, 10)
    .map(({ instancePath, message }) => `${instancePath} ${message}`);
}
