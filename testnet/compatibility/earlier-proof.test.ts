/** A proof that release baa75c9b exported and found final, after ten miners had become eight. */
import { readFileSync } from 'node:fs';
import { unzipSync } from 'fflate';
import { expect, it } from 'vitest';
import { provenLines } from '../../node/cli/commands/proof/verify.ts';
import { verifyProof } from '../../node/library/index.ts';
import { requireProof } from '../../node/outputs/proofs/verify.ts';

const genesis = 'fa47301033453f09bfd3787feed04c3d8290fde158efa360b2f7dfd4c6017bcf';
const proof = unzipSync(readFileSync(new URL('./testing/earlier-proof.zip', import.meta.url)))['proof.json'];
const unprovenQuorum = { quorum: 6, miners: 8 };

it('names the unproven quorum in the library', () => {
  expect(verifyProof(proof, { genesis })).toMatchObject({
    final: false,
    unprovenQuorum,
    facts: [{ unprovenQuorum }],
  });
  expect(() => verifyProof(proof, { genesis, requireFinal: true })).toThrow(
    expect.objectContaining({
      code: 'PROOF_INVALID',
      message: expect.stringContaining('confirmed by 6 of 8 miners'),
      remedy: expect.stringContaining('from an updated node'),
      details: { check: 'finality', where: 'proofs[0]', unprovenQuorum },
    }),
  );
});

it('blames no single miner on the command line', () => {
  const output = provenLines(requireProof(new TextDecoder().decode(proof)), 'EUR').join('\n');

  expect(output).toMatch(/^claimed by 6 of 8 miners: /);
  expect(output).toMatch(/NOT SHOWN TO BE FINAL: confirmed by 6 of 8 miners.*\n.*from an updated node/);
  expect(output).not.toMatch(/vouches|invented/);
});
