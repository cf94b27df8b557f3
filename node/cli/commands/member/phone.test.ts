import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { createLogin } from '../../../daemon/rpc/home/login.ts';
import { setUpPhone } from './phone.ts';

const CONFIG = {
  name: 'home',
  roles: [],
  member: 0,
  p2p: { port: 0 },
  rpc: { port: 0 },
  mining: {},
  feeds: { seed: '1' },
  log: {},
};

it('turns the page on with a working password, keeps its port, and turns it off again', () => {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-phone-'));
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  onTestFinished(() => {
    write.mockRestore();
    rmSync(dir, { recursive: true });
  });
  const config = () => JSON.parse(readFileSync(join(dir, 'node.json'), 'utf8'));
  const run = (given = {}) => {
    setUpPhone(dir, { port: undefined, off: false, json: true, ...given });
    return JSON.parse(String(write.mock.lastCall![0])).password;
  };
  writeFileSync(join(dir, 'node.json'), JSON.stringify(CONFIG));
  expect(() => run({ port: 70_000 })).toThrow('is not a port');

  const [old, password] = [run({ port: 9000 }), run()];
  expect(config()).toEqual({ ...CONFIG, homePage: { host: '0.0.0.0', port: 9000, allowedHosts: [] } });
  const login = createLogin(join(dir, 'home-password'), Date.now);
  expect(login.logIn(old, 'phone')).toEqual({ refused: 'wrong' });
  expect(login.logIn(password, 'phone')).toHaveProperty('session');

  run({ off: true });
  expect(config()).toEqual(CONFIG);
  expect(existsSync(join(dir, 'home-password'))).toBe(false);
});
