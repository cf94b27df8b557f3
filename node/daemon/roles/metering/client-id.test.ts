import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../rpc/testing/server.ts';
import { chooseClientId } from './client-id.ts';

it.each(['', '\0'.repeat(24)])('returns to its session when the id file is damaged to %j', async (text) => {
  const path = join(await temporaryFolder(), 'mqtt-client-id');
  const node = { path, nodeName: 'dev', secret: new Uint8Array(32) };
  const { clientId } = chooseClientId({ ...node, hasReadings: false });

  writeFileSync(path, text);
  expect(chooseClientId({ ...node, hasReadings: true })).toEqual({ clientId });
});
