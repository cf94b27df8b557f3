import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { rememberTestnet } from '../../../../testnet/launcher/locate.ts';
import { scriptTestnet } from '../../../../testnet/testing/scripted-testnet.ts';
import { nodeFolder } from '../../../inputs/community/folder.ts';
import { enterSandbox, runTyped, writeFiles } from '../../testing/sandbox.ts';

let dir: string;

beforeEach(() => {
  enterSandbox();
  dir = scriptTestnet().testnet.dir;
  for (const [name, byte] of Object.entries({ n02: 'aa', n03: 'bb' })) {
    const keys = { peer: byte.repeat(32), account: null, meter: null, oracle: null, regulator: null };
    writeFiles({ [join(nodeFolder(dir, name), 'keys.json')]: keys });
  }
});

const print = async (options: string) => (await runTyped(`meters password reader ${options}`)).out;

it("prints the password of a testnet's node", async () => {
  const password = await print(`--data-dir ${nodeFolder(dir, 'n03')}`);
  expect(password).toMatch(/^[0-9a-f]{64}\n$/);
  expect(await print(`--node n03 --dir ${dir}`)).toBe(password);

  rememberTestnet(dir);
  expect([await print('--node n03'), await print('--node p-0002')]).toEqual([password, password]);
  expect(await print('--node n02')).not.toBe(password);
});

it.each(['--dir DIR', '--node n03 --data-dir DIR'])('prints no password for %s', async (options) => {
  expect(await runTyped(`meters password reader ${options.replace('DIR', dir)}`)).toMatchObject({
    code: 2,
    out: '',
    err: expect.stringContaining('do not select one node'),
  });
});
