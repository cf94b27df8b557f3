/** The library guide's commands generate clients with OpenRPC's own tools, which then read from a real node. */
import { execFile, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { serve } from '../../node/cli/testing/served-chain.ts';
import { BODIES, createNode, identify } from '../../node/daemon/api/testing/small-market.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { type OpenNode, startOpenNode } from '../testing/open-node.ts';

const LIMIT_MS = 300_000;
const ROOT = join(import.meta.dirname, '../..');
const GENERATORS = join(ROOT, 'scripts/generators');
const CAN_RUN = existsSync(join(GENERATORS, 'node_modules')) && spawnSync('go', ['version']).status === 0;

const guide = readFileSync(join(ROOT, 'docs/guides/library.md'), 'utf8');
const [, commands] = /## Other languages.*?```sh\n(.*?)```/s.exec(guide);

const TYPESCRIPT_PROGRAM = `
import { type ChainGetInfoResult, WattmeshNode } from './index.js';

const node = new WattmeshNode({ transport: { type: 'http', host: '127.0.0.1', port: Number(process.argv[2]) } });
const info: ChainGetInfoResult = await node.chain_getInfo();
const [member] = (await node.prosumer_list()).items;
const block = await node.chain_getBlock(0);
console.log(info.genesisHash, block.hash, (await node.prosumer_get(member.id)).id);
`;

const GO_PROGRAM = `
package main
import ("encoding/json"; "fmt"; "net/http"; "os"; "strings")
func call(url string, method string, params string, result any) {
  body := \`{"jsonrpc":"2.0","id":1,"params":\` + params + \`,"method":"\` + method + \`"}\`
  reply, err := http.Post(url, "application/json-rpc", strings.NewReader(body))
  if err != nil { panic(err) }
  if err := json.NewDecoder(reply.Body).Decode(&struct{ Result any }{result}); err != nil { panic(err) }
}
func main() {
  var info ChainGetInfoResult
  var members ProsumerListResult
  call(os.Args[1], "chain_getInfo", "null", &info)
  call(os.Args[1], "prosumer_list", "null", &members)
  fmt.Println(*info.GenesisHash, *(*members.Items)[0].Id)

  var trade TxGetResult
  var block ChainGetBlockResult
  call(os.Args[2], "tx_get", \`["\` + os.Args[3] + \`"]\`, &trade)
  call(os.Args[2], "chain_getBlock", \`{"height":15,"balanceChanges":true}\`, &block)
  change := (*block.BalanceChanges.ChainGetBlockResultBalanceChanges)[1]
  fmt.Println(*trade.Id, *trade.Kind, (*trade.Parties)[1], (*trade.Payload)["energyWh"], *change.AmountNanoEur)
}`;

it('pins the versions that the guide installs', () => {
  const { dependencies } = JSON.parse(readFileSync(join(GENERATORS, 'package.json'), 'utf8'));
  const pinned = Object.entries(dependencies).map(([name, version]) => `${name}@${version}`);

  expect(pinned).toEqual(expect.arrayContaining(/^npm install (.+)/m.exec(commands)[1].split(' ')));
});

describe.skipIf(!CAN_RUN)('generated code (skipped without Go, or outside ".ci/run clients")', () => {
  let node: OpenNode;
  const at = (path) => join(node.dir, 'project', path);

  async function run(script) {
    const env = { ...process.env, no_proxy: '127.0.0.1', WATTMESH_RPC: node.url };
    const options = { cwd: at('.'), env, maxBuffer: 2 ** 26 };
    // The compiler writes its errors to stdout.
    const { stdout } = await promisify(execFile)('sh', ['-ec', script], options).catch((error) => {
      throw new Error(`${error.message}\n${error.stdout}`);
    });
    return stdout;
  }

  beforeAll(async () => {
    node = await startOpenNode();
    mkdirSync(at('.'));
    symlinkSync(join(GENERATORS, 'node_modules'), at('node_modules'), 'junction');

    // The shard has installed the packages of both `npm install` lines.
    const wattmesh = `wattmesh() { '${process.execPath}' '${join(ROOT, 'dist/cli.mjs')}' "$@"; }`;
    await run(`${wattmesh}\n${commands.replace(/^npm install.*$/gm, '')}`);
  }, LIMIT_MS);
  afterAll(async () => {
    await node?.stop();
    if (node) await removeNetworkFolder(node.dir);
  });

  it('reads with the TypeScript client', { timeout: LIMIT_MS }, async () => {
    writeFileSync(at('generated/client/typescript/src/read.ts'), TYPESCRIPT_PROGRAM);
    const { genesisHash } = await node.call('node_info');

    const port = new URL(node.url).port;
    const printed = await run(`cd generated/client/typescript; npx tsc; node build/read.js ${port}`);
    expect(printed).toBe(`${genesisHash} ${genesisHash} p-0000\n`);
  });

  it('decodes answers into the Go types', { timeout: LIMIT_MS }, async () => {
    writeFileSync(
      at('types.go'),
      readFileSync(at('types/rpc.go'), 'utf8').replace('package wattmesh', 'package main'),
    );
    writeFileSync(at('read.go'), GO_PROGRAM);
    const { genesisHash } = await node.call('node_info');

    // That node's chain has no trade yet.
    const traded = await serve(createNode());
    onTestFinished(traded.close);
    const id = identify(BODIES.contract);

    expect(await run(`go run read.go types.go ${node.url} ${traded.url} ${id}`)).toBe(
      `${genesisHash} p-0000\n${id} contract p-0001 1000 -150000000\n`,
    );
  });
});
