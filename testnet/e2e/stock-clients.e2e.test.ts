/** A real node, called by the default HTTP clients of four languages, and fed by two MQTT clients. */
import { execFile, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { readToken } from '../../node/inputs/config/running-file.ts';
import { startTestnet } from '../kit/index.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { METER_ID, type OpenNode, startOpenNode } from '../testing/open-node.ts';

/** Each program takes a token and then METHOD URL BODY for each request, and prints a line "STATUS BODY" for each. */
const SOURCES = {
  'call.py': `
import sys, urllib.request
token, *words = sys.argv[1:]
for method, url, body in zip(words[::3], words[1::3], words[2::3]):
    headers = {"Content-Type": "application/json", "Authorization": "Bearer " + token}
    with urllib.request.urlopen(urllib.request.Request(url, body.encode() or None, headers, method=method)) as reply:
        print(reply.status, reply.read().decode().replace("\\n", " "))
`,
  'Call.java': `
import java.net.URI;
import java.net.http.*;
public class Call {
  public static void main(String[] args) throws Exception {
    var client = HttpClient.newHttpClient();
    for (int i = 1; i < args.length; i += 3) {
      var body = args[i + 2].isEmpty() ? HttpRequest.BodyPublishers.noBody() : HttpRequest.BodyPublishers.ofString(args[i + 2]);
      var request = HttpRequest.newBuilder(URI.create(args[i + 1])).method(args[i], body)
        .header("Content-Type", "application/json").header("Authorization", "Bearer " + args[0]);
      var reply = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
      System.out.println(reply.statusCode() + " " + reply.body().replace('\\n', ' '));
    }
  }
}`,
  'call.go': `
package main
import ("fmt"; "io"; "net/http"; "os"; "strings")
func main() {
  for i := 2; i < len(os.Args); i += 3 {
    request, err := http.NewRequest(os.Args[i], os.Args[i+1], strings.NewReader(os.Args[i+2]))
    if err != nil { panic(err) }
    request.Header.Set("Content-Type", "application/json")
    request.Header.Set("Authorization", "Bearer "+os.Args[1])
    reply, err := http.DefaultClient.Do(request)
    if err != nil { panic(err) }
    body, err := io.ReadAll(reply.Body)
    if err != nil { panic(err) }
    reply.Body.Close()
    fmt.Println(reply.StatusCode, strings.ReplaceAll(string(body), "\\n", " "))
  }
}`,
  'call.sh': `
token=$1; shift
while [ $# -gt 0 ]; do
  : >body
  case $1 in HEAD) how='-I -o head' ;; *) how='-o body' ;; esac
  curl -sS $CURL_FLAGS $how -w '%{http_code} ' -H 'Content-Type: application/json' -H "Authorization: Bearer $token" \${3:+-d "$3"} "$2" || exit
  tr '\\n' ' ' <body; echo; shift 3
done`,
  // As a script run by cron: no network loop, so it never reads the answer to its login.
  'publish.py': `
import sys
import paho.mqtt.client as mqtt
port, user, password, topic, *readings = sys.argv[1:]
for reading in readings:
    client = mqtt.Client()
    client.username_pw_set(user, password)
    client.connect("127.0.0.1", int(port))
    client.publish(topic, reading)
    client.disconnect()
`,
};

const works = (program, ...argv) => spawnSync(program, argv).status === 0;
// Debian installs paho-mqtt for its own Python, which need not be the first on the path.
const PAHO_PYTHON = ['python3', '/usr/bin/python3'].find((python) => works(python, '-c', 'import paho.mqtt'));

let node: OpenNode;
beforeAll(async () => {
  node = await startOpenNode();
  for (const [name, source] of Object.entries(SOURCES)) writeFileSync(join(node.dir, name), source);
});
afterAll(async () => {
  await node?.stop();
  if (node) await removeNetworkFolder(node.dir);
});

async function run(program, ...argv) {
  const env = { ...process.env, no_proxy: '127.0.0.1' };
  return (await promisify(execFile)(program, argv, { cwd: node.dir, env })).stdout;
}

const hasCurl = works('curl', '--version');
for (const [name, isInstalled, ...command] of [
  ['curl', hasCurl, 'sh', 'call.sh'],
  ['curl --http2', hasCurl, 'env', 'CURL_FLAGS=--http2', 'sh', 'call.sh'],
  ['Python', works('python3', '--version'), 'python3', 'call.py'],
  ['Java', works('javac', '-version'), 'java', 'Call.java'],
  ['Go', works('go', 'version'), 'go', 'run', 'call.go'],
]) {
  it.skipIf(!isInstalled)(`${name} reads, writes and probes (skipped unless it is installed)`, async () => {
    const call = (method, params) => ({ jsonrpc: '2.0', id: 1, method, params });
    const { genesisHash } = await node.call('node_info');
    const home = `http://127.0.0.1:${node.homePort}/`;
    const exchanges = [
      ['POST', node.url, call('chain_getBlock', [0]), `^200 .*"hash":"${genesisHash}"`],
      [
        'POST',
        node.url,
        [call('mining_stop'), call('mining_start')],
        '^200 .*"enabled":false.*"enabled":true',
      ],
      ['POST', node.url, { ...call('node_info'), id: undefined }, '^204 $'],
      ['GET', `${node.url}/healthz`, null, '^200 {"live":true}$'],
      ['HEAD', `${node.url}/healthz`, null, '^200 $'],
      ['GET', `${node.url}/metrics`, null, '^200 # HELP '],
      ['GET', `${node.url}/home.json`, null, '^200 {.*"currency"'],
      ['GET', `${node.url}/evcc/grid`, null, '^200 \\['],
      ['GET', node.url, null, '^200 <!doctype html>'],
      ['GET', home, null, '^200 <!doctype html>'],
      ['HEAD', home, null, '^200 $'],
    ];

    const words = exchanges.flatMap(([method, url, body]) => [method, url, body ? JSON.stringify(body) : '']);
    const lines = (await run(...command, readToken(node.dir), ...words)).split('\n').slice(0, -1);
    expect(lines).toEqual(exchanges.map((exchange) => expect.stringMatching(exchange[3])));
  });
}

it.skipIf(!hasCurl)(
  "ends the evcc guide's wait when a restarted home has its state (skipped without curl)",
  async () => {
    const net = await startTestnet({
      miners: 1,
      prosumers: 1,
      seed: 140,
      singleProcess: true,
      warmUpDays: 0,
    });
    onTestFinished(net.close);
    const { height } = await net.advance({ steps: 2 });
    const ask = (name, tariff) => fetch(`${net.node(name).url}/evcc/${tariff}`);
    const readOutbox = async () => (await net.node('n02').call('tx_getOutbox')).items.map(({ id }) => id);
    const outbox = await readOutbox();

    await net.kill('n01');
    await net.kill('n02');
    await net.start('n02');
    for (const tariff of ['grid', 'feedin']) expect((await ask('n02', tariff)).status).toBe(503);

    const guide = readFileSync(new URL('../../docs/guides/evcc.md', import.meta.url), 'utf8');
    const [, command] = /^ExecStartPre=-(.+)/m.exec(guide);
    await Promise.all([
      run(...command.replace('http://127.0.0.1:PORT', net.node('n02').url).split(' ')),
      net.start('n01'),
    ]);

    for (const tariff of ['grid', 'feedin'])
      expect(await (await ask('n02', tariff)).json()).toHaveLength(144);
    expect(await net.node('n02').call('chain_getInfo')).toMatchObject({ height });
    expect(await readOutbox()).toEqual(outbox);
  },
);

const TOPIC = `energy/meters/${METER_ID}`;
let sequence = 0;

/** Has 20 readings published, each on a connection of its own, and expects the node to store all. */
async function expectStored(publish) {
  const countStored = async () => (await node.call('meters_list')).outcomes.stored ?? 0;
  const before = await countStored();
  const readings = Array.from({ length: 20 }, () => ({
    meterId: METER_ID,
    sequence: ++sequence,
    importWh: 7000,
  }));

  await publish(readings.map((reading) => JSON.stringify(reading)));
  await expect.poll(countStored).toBe(before + 20);
}

it.skipIf(!PAHO_PYTHON)('stores the readings of paho-mqtt (skipped unless it is installed)', () =>
  expectStored((readings) =>
    run(PAHO_PYTHON, 'publish.py', String(node.brokerPort), METER_ID, node.password, TOPIC, ...readings),
  ),
);

it.skipIf(spawnSync('mosquitto_pub', ['--help']).error)(
  'stores the readings of mosquitto_pub (skipped unless it is installed)',
  () =>
    expectStored(async (readings) => {
      const login = ['-h', '127.0.0.1', '-p', String(node.brokerPort), '-u', METER_ID, '-P', node.password];
      for (const reading of readings) await run('mosquitto_pub', ...login, '-t', TOPIC, '-m', reading);
    }),
);
