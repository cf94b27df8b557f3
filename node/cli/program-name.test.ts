import { expect, it } from 'vitest';
import { nameProgram } from './program-name.ts';

it.each([
  ['npx', { npm_command: 'exec' }, 'npx wattmesh'],
  ['npm run', { npm_command: 'run' }, 'npx wattmesh'],
  ['a shell', { npm_config_prefix: '/opt/npm' }, 'wattmesh'],
])('names the program after a start from %s', (_start, env, name) => {
  expect(nameProgram(env)).toBe(name);
});
