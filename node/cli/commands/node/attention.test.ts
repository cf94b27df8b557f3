/** From a chain's blocks to what the operator and the household see. The node is the regulator's, and member 3's. */
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { accountSigner, decree, reading } from '../../../chain/market/testing/helpers.ts';
import { createHomeDocumentReader } from '../../../daemon/api/home/document.ts';
import { startWritingNode } from '../../../daemon/api/testing/writing-node.ts';
import { renderMetrics } from '../../../daemon/host/metrics.ts';
import { SILENT } from '../../../daemon/host/testing/node.ts';
import { startWarningMonitor } from '../../../daemon/warnings/monitor.ts';
import { NodeConfig } from '../../../inputs/config/node-config.ts';
import { ask } from '../../testing/fake-node.ts';
import { enterSandbox, NODE_SETTINGS } from '../../testing/sandbox.ts';

const HOME = {
  neighbourhood: 2,
  latitudeMicroDeg: 45_070_000,
  longitudeMicroDeg: 7_690_000,
  connectionW: 6000,
  pvWp: 0,
  batteryWh: 0,
  heating: 'heat_pump',
  residents: 3,
  areaM2: 90,
  yearBuilt: 1990,
  creditLimitNanoEur: '100000000000',
};

beforeEach(enterSandbox);

async function startRegulator() {
  const params = { calendarStartMs: Date.parse('2027-01-10T00:00+01:00'), stepNominalMs: 900_000 };
  const node = await startWritingNode({ params });
  const access = Object.assign(node.access, {
    config: NodeConfig.parse({ ...NODE_SETTINGS, member: 3 }),
    network: { peers: () => [{}], meshPeers: () => [], traffic: () => ({ receivedBytes: 0, sentBytes: 0 }) },
    damage: () => [],
    agentFailures: () => 0,
    agent: null,
  });
  const status = { state: 'in-sync', cause: null, isBehind: false, targetHeight: 0, gap: null };
  vi.spyOn(access.core.sync, 'status').mockReturnValue(status);

  const monitor = await startWarningMonitor(access, SILENT);
  onTestFinished(monitor.stop);
  return { ...node, report: monitor.report };
}

it('shows a member whose readings have stopped in the status, the list of members and the metrics', async () => {
  const node = await startRegulator();

  // Steps last six blocks. Member 1 reports only step 0.
  await node.mine(19);
  for (let step = 0; step < 5; step++) {
    const members = step === 0 ? [0, 1, 2, 3] : [0, 2, 3];
    await node.mine(
      6,
      members.map((member) => reading(step, member, step)),
    );
  }
  await node.mine(3);

  const { out } = await ask('status', { node_health: node.report() });
  expect(out).toContain('warning: 1 member needs attention\n  p-0001  no readings since 2027-01-10 00:15');

  const { lines } = await ask('member list', { prosumer_list: await node.call('prosumer_list') });
  expect(lines[2]).toMatch(/p-0001.* 2027-01-10 00:15/);
  const metrics = await renderMetrics(node.access, node.report());
  expect(metrics).toContain('\nwattmesh_attention_members 1\n');
  expect(metrics.match(/^wattmesh_member_listed.*/gm)).toEqual([
    'wattmesh_member_listed{member="p-0001",code="MEMBERS_UNMETERED"} 1',
  ]);

  const readDocument = createHomeDocumentReader(node.access, () => node.report().warnings);
  expect((await readDocument()).tasks).toContain('members');
  expect(JSON.stringify(await readDocument())).not.toContain('p-0001');
});

it.each([
  ['half of the members', 2, false, 2],
  ['most members', 3, false, 0],
  ["most homes, with the regulator's own", 2, true, 0],
])('counts the series for a problem of %s', async (_, count, isWidespread, series) => {
  const node = await startRegulator();
  const members = ['p-0000', 'p-0001', 'p-0002'].slice(0, count).map((id) => ({ id, problem: '' }));
  const warnings = [{ code: 'CREDIT_LOW', message: '', remedy: '', members, isWidespread }];

  const metrics = await renderMetrics(node.access, { warnings, notices: [] });
  expect(metrics.match(/^wattmesh_member_listed/gm) ?? []).toHaveLength(series);
  expect(metrics.includes('wattmesh_most_members_listed{code="CREDIT_LOW"} 1')).toBe(series === 0);
});

it('tells a home that the chain gives it a key that it lacks', async () => {
  const node = await startRegulator();
  const readDocument = createHomeDocumentReader(node.access, () => node.report().warnings);
  expect((await readDocument()).tasks).not.toContain('key');

  const change = { member: 3, key: accountSigner(50).publicKey };
  await node.mine(1, [decree('rotateKey', { step: 0, sequence: 0 }, change)]);

  expect((await ask('status', { node_health: node.report() })).out).toContain('(MEMBER_KEY_REPLACED)');
  expect((await readDocument()).tasks).toContain('key');
});

it('warns a home that registers again after its key was replaced', async () => {
  const node = await startRegulator();
  const change = { member: 3, key: accountSigner(50).publicKey };
  await node.mine(1, [decree('rotateKey', { step: 0, sequence: 0 }, change)]);
  await node.mine(30);

  Object.assign(node.access, {
    config: { ...node.access.config, member: null, household: { home: HOME } },
    meterKey: accountSigner(51).publicKey,
  });

  const { out, err } = await ask('member register', { member_register: await node.call('member_register') });
  expect(out).toContain(': submitted');
  expect(err).toMatch(/already a member.*the chain holds for p-0003.*MEMBER_KEY_REPLACED/s);
});
