/** Wire types for negotiation before a step: gossiped intents and frames of direct dialogues. */

import { ByteListType, ContainerType, ListCompositeType, type ValueOf } from '@chainsafe/ssz';
import { SharedContainerType } from './shared-container.ts';
import { cachedMessage, type Signer, signingMessage, type Verifier, verifySignature } from './signing.ts';
import { Int32, Uint8, Uint16, Uint32, Uint53 } from './ssz-basic.ts';
import { Signature } from './types.ts';

/** Limits on the addresses that a member's node advertises to peers not yet connected to it. */
const MAX_ADDRESSES = 4;
const MAX_ADDRESS_BYTES = 256;

export const IntentBody = new ContainerType(
  {
    account: Uint32,
    step: Uint32,
    side: Uint8,
    minWh: Uint32,
    maxWh: Uint32,
    expiryMs: Uint53,
    /** The libp2p peer id of the member's node, as text, and its addresses. */
    peerId: new ByteListType(128),
    addresses: new ListCompositeType(new ByteListType(MAX_ADDRESS_BYTES), MAX_ADDRESSES),
  },
  { typeName: 'IntentBody' },
);
export const SignedIntent = new SharedContainerType(
  { body: IntentBody, signature: Signature },
  { typeName: 'SignedIntent', kept: 1024 },
);

/** One message of a dialogue. Fields that its type does not use are zero. */
export const FrameBody = new ContainerType(
  {
    from: Uint32,
    to: Uint32,
    step: Uint32,
    opener: Uint32,
    number: Uint16,
    round: Uint8,
    /** 0 propose, 1 counter, 2 accept, 3 reject. */
    type: Uint8,
    seller: Uint32,
    buyer: Uint32,
    energyWh: Uint32,
    priceMicroEurPerKwh: Int32,
    expiryHeight: Uint32,
    sequence: Uint16,
    reason: Uint8,
    /** In an accept: the signature over the contract. */
    contractSignature: Signature,
  },
  { typeName: 'FrameBody' },
);
export const SignedFrame = new ContainerType(
  { body: FrameBody, signature: Signature },
  { typeName: 'SignedFrame' },
);

export type IntentBody = ValueOf<typeof IntentBody>;
export type SignedIntent = ValueOf<typeof SignedIntent>;
export type FrameBody = ValueOf<typeof FrameBody>;
export type SignedFrame = ValueOf<typeof SignedFrame>;

/** Maximum encoded sizes of an intent and a frame. */
export const MAX_INTENT_BYTES = 2048;
export const MAX_FRAME_BYTES = 512;
/** Direct dialogues: one frame per request; the response is empty. */
export const NEGOTIATE_PROTOCOL = 'negotiate';

/** Gossip topic of a neighbourhood's intents. */
export function intentTopic(neighbourhood: number): string {
  return `intent/${neighbourhood}`;
}

export function signIntent(genesisRoot: Uint8Array, signer: Signer, body: IntentBody): SignedIntent {
  const message = signingMessage('intent', genesisRoot, IntentBody.hashTreeRoot(body));
  return { body, signature: signer.sign(message) };
}

export function signFrame(genesisRoot: Uint8Array, signer: Signer, body: FrameBody): SignedFrame {
  const message = signingMessage('intent', genesisRoot, FrameBody.hashTreeRoot(body));
  return { body, signature: signer.sign(message) };
}

/** Whether the intent is signed by the account's key. */
export function verifyIntent(
  verifier: Verifier,
  given: { genesisRoot: Uint8Array; publicKey: Uint8Array; intent: SignedIntent },
): boolean {
  const { genesisRoot, publicKey, intent } = given;
  const message = cachedMessage(intent.body, genesisRoot, () =>
    signingMessage('intent', genesisRoot, IntentBody.hashTreeRoot(intent.body)),
  );
  return verifySignature(verifier, { publicKey, message, signature: intent.signature });
}

export function verifyFrame(
  verifier: Verifier,
  given: { genesisRoot: Uint8Array; publicKey: Uint8Array; frame: SignedFrame },
): boolean {
  const { genesisRoot, publicKey, frame } = given;
  const message = signingMessage('intent', genesisRoot, FrameBody.hashTreeRoot(frame.body));
  return verifySignature(verifier, { publicKey, message, signature: frame.signature });
}
