/** Hides the user's nodes and testnets from a fast test file, and whatever an earlier file has registered. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from 'vitest';

const home = mkdtempSync(join(tmpdir(), 'wattmesh-home-'));
process.env.XDG_STATE_HOME = join(home, 'state');
process.env.XDG_DATA_HOME = join(home, 'data');
for (const name of ['WATTMESH_RPC', 'WATTMESH_READ_KEY', 'WATTMESH_DATA_DIR']) delete process.env[name];

afterAll(() => rmSync(home, { recursive: true }));
