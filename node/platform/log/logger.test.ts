import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createLogger } from './logger.ts';

it('writes no secret, whatever object carries it, and everything else', () => {
  const folder = mkdtempSync(join(tmpdir(), 'wattmesh-log-'));
  try {
    const path = join(folder, 'node.log');
    const log = createLogger({ path, level: 'trace', node: 'n01' });
    const secret = 'c0ffee'.repeat(10);
    for (const name of ['keys', 'privateKey', 'token', 'seed', 'password', 'secret']) {
      const carrier = { [name]: name === 'keys' ? { account: secret } : secret, height: 7 };
      log.trace(carrier, 'at the top');
      log.info({ part: carrier }, 'one down');
      log.error({ node: { part: carrier } }, 'two down');
    }
    const text = readFileSync(path, 'utf8');
    expect(text).not.toContain('c0ffee');
    expect(text.match(/"height":7/g)).toHaveLength(18);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});
