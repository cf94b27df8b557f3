import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { writeNodeProcess } from '../launcher/state.ts';
import { blameFailure } from './failures.ts';

it('names the failure behind an unreachable node, unless it is of an earlier launch', () => {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-failures-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const testnet = { dir, manifest: { nodes: [{ name: 'n01' }, { name: 'n02' }] } };

  const fatal = { level: 60, time: 6000, bug: true, err: { message: 'planted' } };
  writeNodeProcess(dir, 'n02', { pid: 1, birth: 'gone', startedMs: 5000 });
  writeFileSync(join(nodeFolder(dir, 'n02'), 'node.log'), `${JSON.stringify(fatal)}\n`);

  const error = new WattmeshError({ code: 'NODE_UNREACHABLE', message: 'refused', remedy: 'start it' });
  expect(blameFailure(testnet, 5000, error)).toMatchObject({
    code: 'NODE_CRASHED',
    message: 'node n02 exited on a bug: planted',
  });
  expect(blameFailure(testnet, 5001, error)).toBe(error);
});
