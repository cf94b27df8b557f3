/** Proofs that a peer holds on-chain keys, and the admission handshake's message (docs/protocol/admission.md). */
import { createHash, createHmac } from 'node:crypto';
import { BooleanType, ContainerType, ListCompositeType, type ValueOf } from '@chainsafe/ssz';
import { type Signer, type Verifier, verifySignature } from '../../../chain/protocol/signing.ts';
import { Uint256 } from '../../../chain/protocol/ssz-basic.ts';
import { Bytes32, Signature } from '../../../chain/protocol/types.ts';

const MAX_PROOFS = 8;
const SIGNING_DOMAIN = 'wattmesh/peer/1'.padEnd(32, '\0');

export const KeyProofs = new ListCompositeType(
  new ContainerType({ key: Bytes32, signature: Signature }, { typeName: 'KeyProof' }),
  MAX_PROOFS,
);
export type KeyProofs = ValueOf<typeof KeyProofs>;

export const Hello = new ContainerType(
  {
    /** Set in a reply if the dialler is not admitted. All other fields are then empty. */
    refused: new BooleanType(),
    genesisToken: Bytes32,
    /** Cumulative work of the sender's tip. */
    work: Uint256,
    proofs: KeyProofs,
  },
  { typeName: 'Hello' },
);
export type Hello = ValueOf<typeof Hello>;

/** Peer ids of prover and verifier. Noise authenticates both, so a proof is useless between any other pair. */
export interface PeerPair {
  from: string;
  to: string;
}

function buildProofMessage(genesisRoot: Uint8Array, { from, to }: PeerPair): Uint8Array {
  const peers = createHash('sha256').update(`${from} ${to}`).digest();
  return Buffer.concat([Buffer.from(SIGNING_DOMAIN), genesisRoot, peers]);
}

export function proveKeys(signers: readonly Signer[], genesisRoot: Uint8Array, pair: PeerPair): KeyProofs {
  const message = buildProofMessage(genesisRoot, pair);
  return signers.map((signer) => ({ key: signer.publicKey, signature: signer.sign(message) }));
}

/** The keys whose signatures are valid. */
export function listProvenKeys(
  { verifier, genesisRoot }: { verifier: Verifier; genesisRoot: Uint8Array },
  proofs: KeyProofs,
  pair: PeerPair,
): Uint8Array[] {
  const message = buildProofMessage(genesisRoot, pair);
  return proofs
    .filter(({ key, signature }) => verifySignature(verifier, { publicKey: key, message, signature }))
    .map(({ key }) => key);
}

/** Shows possession of the whole genesis; its root alone is public. */
export function genesisToken(genesisBytes: Uint8Array, { from, to }: PeerPair): Uint8Array {
  return createHmac('sha256', genesisBytes).update(`${from} ${to}`).digest();
}
