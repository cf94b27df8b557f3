/** Members go missing, as a real Prometheus sees it that scrapes the regulator's node as the maintenance guide says. */
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import {
  hasPrometheus,
  listDashboardQueries,
  PATIENCE,
  startPrometheus,
} from '../deploy/compose/testing/prometheus.ts';
import { startTestnet } from '../kit/index.ts';
import { succeed } from '../operations/testing/rehearsal.ts';
import { build } from '../testing/daemon.ts';

const JOB = 'wattmesh-linden';
const RULES = join(import.meta.dirname, '../../docs/examples/prometheus-alerts.yml');

beforeAll(build);

async function startCommunity() {
  const members = ['Roof', 'Barn', 'Flat', 'Shop', 'Office', 'Loft', 'Hall'].map((name) => ({ name }));
  const tariff = { buyPerKwh: 0.3, feedInPerKwh: 0.1 };
  const community = { name: 'Linden', timeZone: 'UTC', tariff, members };

  // The shop mines fastest, so that its silence is noticed soon.
  const nodeSettings = Object.fromEntries(
    [0.2, 0.2, 0.2, 0.6].map((hashPower, i) => [`n0${i + 1}`, { mining: { hashPower } }]),
  );
  const net = await startTestnet({ miners: 4, agents: false, singleProcess: true, community, nodeSettings });
  onTestFinished(() => net.close());

  const regulator = net.node('Hall');
  const readList = async () =>
    (await regulator.call('node_health')).warnings.filter(({ members }) => members);

  async function advanceUntil(holds) {
    for (let round = 0; round < 30 && !holds(await readList()); round++) await net.advance({ steps: 2 });
    expect(await readList()).toSatisfy(holds);
  }

  const run = (command) =>
    succeed(...command.split(' '), '--data-dir', join(net.dir, 'nodes', regulator.name));
  return { net, regulator, readList, advanceUntil, run };
}

/** A second community's job scrapes the same node, so that a query that mixes jobs counts twice. */
function scrape({ url }) {
  const static_configs = [{ targets: [new URL(url).host] }];
  return startPrometheus({
    global: { scrape_interval: '1s', evaluation_interval: '1s' },
    rule_files: [RULES],
    scrape_configs: [JOB, 'wattmesh-other'].map((job_name) => ({ job_name, static_configs })),
  });
}

it.skipIf(!hasPrometheus)(
  'each absent member gets an alert and a line, and a miner that left keeps them (needs prometheus)',
  async () => {
    const { net, regulator, readList, advanceUntil, run } = await startCommunity();
    const ask = await scrape(regulator);
    const readAlerts = async () => {
      const alerts = await ask(`ALERTS{alertname="WattmeshMembersNeedAttention", job="${JOB}"}`);
      return alerts.map(({ labels }) => labels.member).sort();
    };
    const readTasks = async ({ url }) => (await (await fetch(`${url}/home.json`)).json()).tasks;

    await net.advance({ blocks: 60 });
    expect(await readTasks(regulator)).not.toContain('members');

    await net.stop('Office');
    await advanceUntil((list) => list.length === 1);
    await expect.poll(readAlerts, PATIENCE).toEqual(['p-0004']);
    expect(await readTasks(regulator)).toContain('members');
    expect(await readTasks(net.node('Barn'))).not.toContain('members');
    expect(await (await fetch(`${net.node('Barn').url}/metrics`)).text()).not.toMatch(/^wattmesh_member_/m);

    // The shop is listed for its readings and its blocks.
    await net.stop('Shop');
    await advanceUntil((list) => list.length === 2);
    await expect.poll(readAlerts, PATIENCE).toEqual(['p-0003', 'p-0004']);

    // Its readings may have raised the alert already, before a scrape saw its silence.
    const silence = `wattmesh_warning{code="MINERS_SILENT", job="${JOB}"} == 1`;
    await expect.poll(() => ask(silence), PATIENCE).toHaveLength(1);

    const lines = {};
    for (const { title, query, legend } of listDashboardQueries(JOB)) {
      await expect.poll(() => ask(query), { message: query, ...PATIENCE }).not.toEqual([]);
      for (const { labels, value } of await ask(query)) {
        const name = legend.replace(/\{\{(\w+)\}\}/g, (_, label) => labels[label]);
        expect([name, value], query).toEqual([expect.not.stringContaining('undefined'), expect.any(Number)]);
        expect(lines, query).not.toHaveProperty([`${title}: ${name}`]);
        lines[`${title}: ${name}`] = value;
      }
    }
    expect(lines).toMatchObject({
      'Nodes up: up': 1,
      [`Warnings: ${new URL(regulator.url).host} MINERS_SILENT`]: 1,
      'Members that need attention: all': 2,
      'Members that need attention: p-0004 MEMBERS_UNMETERED': 1,
    });

    await run('regulator end-membership p-0003');
    await advanceUntil(([{ message }]) => message.includes("has left, but still has a miner's seat"));
    await expect.poll(readAlerts, PATIENCE).toEqual(['p-0003', 'p-0004']);

    const [{ remedy }] = await readList();
    await run(/wattmesh (.*)NEW$/.exec(remedy)[1].concat('p-0005'));
    await advanceUntil((list) => list.length === 1);
    await expect.poll(readAlerts, PATIENCE).toEqual(['p-0004']);
  },
  600_000,
);
