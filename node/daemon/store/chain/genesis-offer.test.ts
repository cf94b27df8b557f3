import { describe, expect, it } from 'vitest';
import type { GenesisDocument } from '../../../chain/protocol/genesis-file.ts';
import { PROTOCOL_VERSION } from '../../../chain/protocol/types.ts';
import { createSimCommunity } from '../../../lab/simulation/engine/community.ts';
import { signerFromSeed } from '../../../platform/crypto/ed25519.ts';
import { encodeOffer, readOffer } from './genesis-offer.ts';

const { document } = createSimCommunity({ seed: 1n, members: 10, miners: 10, signerFromSeed });
const STRICT = { development: false };

const textOf = (given: GenesisDocument) => new TextDecoder().decode(encodeOffer(given)!);
const read = (text: string, options = STRICT) => readOffer(new TextEncoder().encode(text), options);
const failure = (text: string, options = STRICT) => {
  try {
    read(text, options);
  } catch (error) {
    return error;
  }
  throw new Error('it was taken');
};

describe('an offered genesis', () => {
  it('round-trips', () => {
    expect(read(textOf(document))).toEqual(document);
  });

  it('is not offered if it exceeds the size that peers accept', () => {
    const [member] = document.genesis.members;
    const members = Array.from({ length: 5000 }, () => member!);
    expect(encodeOffer({ ...document, genesis: { ...document.genesis, members } })).toBeNull();
    expect(encodeOffer(document)!.length).toBeLessThan(20_000);
  });

  it.each([
    '',
    '{',
    'null',
    '[]',
    '{}',
    '{"protocolVersion": "3"}',
    `{"protocolVersion": ${PROTOCOL_VERSION}}`,
  ])('is refused as invalid: %s', (text) => {
    expect(failure(text)).toMatchObject({ code: 'JOIN_GENESIS' });
  });

  it('is refused with any field missing', () => {
    const { genesis, ...rest } = JSON.parse(textOf(document)) as { genesis: Record<string, unknown> };
    for (const field of Object.keys(genesis)) {
      const damaged = JSON.stringify({ ...rest, genesis: { ...genesis, [field]: undefined } });
      expect([field, failure(damaged)]).toMatchObject([field, { code: 'JOIN_GENESIS' }]);
    }
  });

  it('is refused for an unsupported protocol version', () => {
    const old = { ...JSON.parse(textOf(document)), protocolVersion: 4 };
    expect(failure(JSON.stringify(old))).toMatchObject({
      code: 'JOIN_VERSION',
      message: expect.stringContaining('uses protocol version 4'),
    });
  });

  it('may start a chain, but a development chain only on request', () => {
    const { genesis } = document;
    const few = textOf({ ...document, genesis: { ...genesis, miners: genesis.miners.slice(1) } });
    expect(failure(few)).toMatchObject({ code: 'JOIN_GENESIS', remedy: expect.stringContaining('--dev') });
    expect(read(few, { development: true }).genesis.miners).toHaveLength(9);
    const none = textOf({ ...document, genesis: { ...genesis, miners: [] } });
    for (const development of [false, true]) {
      const error = failure(none, { development });
      expect(error).toMatchObject({ code: 'JOIN_GENESIS', remedy: expect.not.stringContaining('--dev') });
    }
  });
});
