/** What a node says once it is stranded, or has banned its peers. */
import { describe, expect, it } from 'vitest';
import { extend, genesisNode, startAmong } from '../../chain/core/testing/forked-peers.ts';
import { checkNetwork } from '../../cli/commands/doctor/network.ts';
import { checkSync } from '../../cli/commands/doctor/sync.ts';
import { addressCommands } from '../../platform/util/printed-commands.ts';
import { reportSync } from '../access/sync-report.ts';
import { chooseTasks } from '../api/home/tasks.ts';
import { listUnreadyReasons } from '../api/readiness.ts';
import { finalityWarnings } from './finality.ts';
import { trackNetwork } from './network.ts';
import { syncWarnings } from './sync.ts';

const ALL = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9];
const common = extend(genesisNode, ALL, 20);
const own = extend(common, ALL, 30);

function openAccess(core, kind, network = {}, lab = null) {
  return {
    core,
    config: { name: 'n04', lab, member: null, roles: [kind], chain: {} },
    dataDir: '/net/nodes/n04',
    store: { isLight: kind === 'light', waiting: () => null },
    miner: null,
    nowMs: () => own.timestampMs + 86_400_000,
    refusedBlocks: () => [],
    network: { peers: () => [{}], meshPeers: () => [{}], bans: () => [], ...network },
  };
}

function strand(kind, authors, lab = null) {
  const node = startAmong(kind, own, [{ tip: extend(common, authors, 30), authors }]);
  const access = openAccess(node.core, kind, {}, lab);

  node.run(1);
  expect(finalityWarnings(access)[0].remedy).toContain('Recovering finality');
  node.run(11);
  return access;
}

describe.each(['full', 'light'])('a stranded %s node', (kind) => {
  it('is not ready, fails doctor, tells its household, and no longer suggests a recovery', () => {
    const access = strand(kind, [6, 7, 8, 9]);
    const detail =
      'stuck at block 50: most of its peers extend another branch, which forks after block 20 and lacks its final block 36';

    expect(listUnreadyReasons(access)).toContain(detail);
    expect(checkSync(reportSync(access))).toMatchObject([{ state: 'bad', detail }]);
    expect(finalityWarnings(access)).toEqual([]);

    const warnings = syncWarnings(access);
    expect(warnings).toMatchObject([{ code: 'SYNC_STRANDED' }]);
    expect(chooseTasks(warnings, access)).toEqual(['stranded']);
    expect(warnings[0].remedy).not.toContain('resync');
    expect(warnings[0].remedy).toContain(
      kind === 'light'
        ? `wattmesh chain block 36 (this node has the hash ${access.core.chain.final().idHex})`
        : 'wattmesh chain compare NODE NODE',
    );
  });

  it('names data resync once the other branch has a higher final block, but never against a recovery', () => {
    const access = strand(kind, ALL);
    const printed = addressCommands(reportSync(access).remedy, (to) =>
      to === 'testnet' ? '' : ' --data-dir D',
    );
    expect(printed).toContain('stop this node, run wattmesh data resync --data-dir D and start it again');
    // The check must not be sent to this node.
    expect(printed.match(/--data-dir/g)).toHaveLength(1);

    const status = access.core.sync.status();
    const recovered = { ...status, stranding: { ...status.stranding, lacksRecovery: true } };
    const { remedy } = reportSync({ ...access, core: { ...access.core, sync: { status: () => recovered } } });
    expect(remedy).toContain('lacks a recovery that you accepted');
    expect(remedy).not.toContain('resync');
  });
});

it("gives a testnet's stranded node commands that work as printed", () => {
  const { remedy } = reportSync(strand('full', ALL.slice(3), '../..'));

  expect(remedy).toMatch(/wattmesh chain compare n04 p-000[3-9];/);
  expect(remedy).toContain(
    'wattmesh testnet kill n04, wattmesh data resync --data-dir /net/nodes/n04 and wattmesh testnet start n04',
  );
});

describe('a node without peers', () => {
  const BY_RULE = { by: 'node', reason: 'BLOCK_TARGET: invalid target 5: expected 12' };

  /** Everything that it and `doctor` say about its peers. */
  function listAdvice(bans, result) {
    const diagnose = () => ({ peers: 0, seeds: [{ address: '/ip4/127.0.0.1/tcp/1', result }] });
    const access = openAccess(startAmong('full', own, []).core, 'full', {
      peers: () => [],
      bans: () => bans,
      diagnose,
    });
    const findings = [...checkSync(reportSync(access)), ...checkNetwork(trackNetwork(access).health())];

    return { findings, remedies: [...findings, ...finalityWarnings(access)].map(({ remedy }) => remedy) };
  }

  it('says why it has banned them, in place of advice about the connection', () => {
    const { findings, remedies } = listAdvice(
      [BY_RULE, { by: 'node', reason: 'rejected message' }],
      'blocked',
    );

    for (const { detail } of findings.slice(0, 2))
      expect(detail).toContain(`it has banned 2 peers (${BY_RULE.reason})`);
    expect(remedies).toEqual(Array(4).fill(expect.stringMatching(/^find where .* wattmesh chain compare/)));
  });

  it('names no comparison for bans that are not about a block', () => {
    const { findings, remedies } = listAdvice([{ by: 'node', reason: 'rejected message' }], 'blocked');

    expect(findings[0].detail).toContain('it has banned 1 peer (rejected message)');
    expect(remedies.join()).not.toMatch(/compare|internet/);
  });

  it.each([
    ["its owner's bans", [{ by: 'owner', reason: 'banned by the owner' }], 'blocked'],
    ['a ban, if no seed can be reached', [BY_RULE], 'no-route'],
  ])('does not blame %s', (_, bans, result) => {
    expect(listAdvice(bans, result).remedies[0]).toBe('check the internet connection and p2p.seeds');
  });
});
