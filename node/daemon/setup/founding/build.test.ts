import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { buildFounding } from './build.ts';
import { signRequest } from './signatures.ts';
import { createFounders } from './testing/founders.ts';

it("accepts a request with protocol 6's default credit limit and no other, and writes the register", async () => {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-build-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const options = await createFounders(dir, 4001, { currency: 'SEK' });
  const read = (path) => JSON.parse(readFileSync(path, 'utf8'));
  const limitsWith = (creditLimitNanoEur) => {
    const { name, terms, home, mines, address } = read(options.requests[0]);
    const content = { name, terms, home: { ...home, creditLimitNanoEur }, mines, address };
    writeFileSync(
      options.requests[0],
      JSON.stringify(signRequest(content, read(join(dir, 'home0/keys.json')))),
    );
    const { members } = buildFounding(options, Date.parse('2027-03-01T09:00Z')).founding.genesis;
    return members.slice(0, 2).map((member) => member.creditLimitNanoEur / 10n ** 9n);
  };
  expect(() => limitsWith('2000000000000')).toThrow('signed for other terms');
  expect(limitsWith('1000000000000')).toEqual([1000n, 10_000n]);

  const register = readFileSync(join(dir, 'register.csv'), 'utf8').split('\n');
  expect(register.slice(0, 3)).toEqual(['member,name', "p-0000,'=1+1", 'p-0001,"Müller, Söhne & Co"']);
});
