import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { writeNodeProcess } from '../launcher/state.ts';
import { scriptTestnet } from '../testing/scripted-testnet.ts';
import { watchExits } from './exit-watch.ts';

const listFailed = (watch) => watch.judge().exits.flatMap(({ nodes }) => nodes);

it('excuses one exit of one node for each declaration', () => {
  const { testnet, exit } = scriptTestnet();
  const watch = watchExits(testnet);
  watch.expect('n02');
  watch.expect('n04');

  exit('n02');
  exit('n03');
  watch.note('n02');
  watch.note('n02');
  expect(listFailed(watch)).toEqual(['n03']);
  expect(watch.judge().exitNotes).toEqual(['exited as expected: n02', 'expected to exit, but did not: n04']);

  writeNodeProcess(testnet.dir, 'n02', { pid: 1, birth: 'gone', startedMs: 5000 });
  expect(listFailed(watch)).toEqual(['n02', 'n03']);
});

it('excuses no exit with a logged error', () => {
  const { testnet, exit } = scriptTestnet();
  const watch = watchExits(testnet);
  watch.expect('n02');

  const fatal = { level: 60, time: 6000, err: { message: 'planted' } };
  writeFileSync(join(nodeFolder(testnet.dir, 'n02'), 'node.log'), `${JSON.stringify(fatal)}\n`);
  exit('n02');
  expect(watch.judge().exits).toMatchObject([
    { detail: 'n02 exited: planted, which expectExit does not excuse' },
  ]);
});
