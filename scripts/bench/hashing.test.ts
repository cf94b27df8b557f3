import { describe, expect, it } from 'vitest';
import { parseOpensslSpeed } from './hashing.ts';

describe('hash rate benchmark', () => {
  it('parses the output of openssl speed', () => {
    const stdout = `version: 3.0.19\ntype             64 bytes\nsha256          406631.74k\n`;
    expect(parseOpensslSpeed(stdout)).toBeCloseTo(6_353_620.9, 0);
    expect(parseOpensslSpeed('sha512  1.0k')).toBeNull();
  });
});
