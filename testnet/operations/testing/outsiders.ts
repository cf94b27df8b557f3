/** Two nodes that run beside the community and are never admitted. */
import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { spawnDaemon, startDaemon } from '../../testing/daemon.ts';
import { filesIn, succeed } from './rehearsal.ts';

/**
 * The applicant registers and waits. The stranger has a copy of the genesis, so it runs as a full node and tries to
 * sync. Returns the check that neither has received household data.
 */
export async function startOutsiders(dir: string, address: string): Promise<() => Promise<void>> {
  const applicantDir = join(dir, 'applicant');
  const strangerDir = join(dir, 'stranger');
  const genesisFile = join(dir, 'home0/genesis.json');
  for (const dataDir of [applicantDir, strangerDir])
    await succeed('init', '--join', address, '--data-dir', dataDir);
  await succeed('member', 'register', '--data-dir', applicantDir);
  copyFileSync(genesisFile, join(strangerDir, 'genesis.json'));
  const settings = ['metering.port=0'];
  const applicant = spawnDaemon(applicantDir, { settings });
  const stranger = await startDaemon(strangerDir, { settings });
  onTestFinished(async () => {
    applicant.child.kill();
    await Promise.all([applicant.exit, stranger.stop()]);
  });

  return async () => {
    expect(applicant.child.exitCode).toBeNull();
    const files = filesIn(applicantDir);
    expect(Object.keys(files).sort()).toEqual(['keys.json', 'node.json', 'node.log', 'terms.json']);
    const stored = Object.values(files).join('\n');
    expect(stored).toContain('waiting for admission');
    expect(stored).not.toMatch(/Home \d|p-00\d\d|\b53350000\b|-6260000\b/);
    const { members } = JSON.parse(readFileSync(genesisFile, 'utf8')).genesis;
    for (const { key, meterKey } of members)
      expect(stored).not.toMatch(new RegExp(`${key.slice(2)}|${meterKey.slice(2)}`));

    expect(filesIn(strangerDir)['node.log']).toContain('refused by a peer');
    expect(await stranger.call('chain_getInfo')).toMatchObject({ height: 0 });
    expect(await stranger.call('tx_getPending', {})).toMatchObject({ count: 0 });
  };
}
