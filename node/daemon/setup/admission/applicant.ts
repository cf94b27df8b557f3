/** An applicant to a members-only chain: registers, waits and fetches the genesis, all through its seeds. */
import { setTimeout as sleep } from 'node:timers/promises';
import { bodyRoot, encode, transactionIdHex } from '../../../chain/protocol/codec.ts';
import { transactionMessage } from '../../../chain/protocol/signing.ts';
import { Transaction } from '../../../chain/protocol/types.ts';
import type { DataFolder } from '../../../inputs/config/data-folder.ts';
import { readJsonFile } from '../../../inputs/config/json-file.ts';
import type { NodeConfig, NodeKeys } from '../../../inputs/config/node-config.ts';
import { signerFromSeed } from '../../../platform/crypto/ed25519.ts';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { KeyProofs, type PeerPair, proveKeys } from '../../../platform/p2p/membership/credentials.ts';
import { type FetchedGenesis, fetchGenesis } from '../../../platform/p2p/membership/fetch-genesis.ts';
import { fromHex } from '../../../platform/util/bytes.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { checkFetchedGenesis, requireAccepted } from '../join.ts';
import { findApplication, saveApplication } from './application-file.ts';
import { ApplicantStatus, decodeMessage, encodeMessage, PublicTerms } from './messages.ts';
import { householdOf, registrationBody } from './registration.ts';
import { membershipSigners } from './signers.ts';

const POLL_MS = 3_000;
const RETRIED_CODES = ['JOIN_UNREACHABLE', 'JOIN_NO_ANSWER', 'JOIN_NOT_WATTMESH', 'JOIN_REFUSED'];

export interface Applicant {
  folder: DataFolder;
  config: NodeConfig;
  keys: NodeKeys;
}

const termsOf = ({ folder }: Applicant): PublicTerms => readJsonFile(folder.terms, PublicTerms);

/** The first seed's answer that is not an error; throws the last error. */
async function askSeeds(
  applicant: Applicant,
  message: { type: 'status' | 'genesis' | 'register'; transaction?: string },
): Promise<FetchedGenesis> {
  const genesisRoot = fromHex(termsOf(applicant).genesisRoot)!;
  const signers = membershipSigners(applicant.keys);
  const request = (pair: PeerPair) =>
    encodeMessage({ ...message, proofs: encode(KeyProofs, proveKeys(signers, genesisRoot, pair)).toHex() });

  let failure = new WattmeshError({
    code: 'JOIN_ADDRESS',
    message: 'p2p.seeds is empty',
    remedy: `add the address of a member's node to ${applicant.folder.config}`,
  });
  for (const seed of applicant.config.p2p.seeds) {
    try {
      return requireAccepted(await fetchGenesis(seed, { request }));
    } catch (error) {
      if (!(error instanceof WattmeshError)) throw error;
      failure = error;
    }
  }

  throw failure;
}

function readStatus({ bytes, address }: FetchedGenesis): ApplicantStatus {
  const status = decodeMessage(ApplicantStatus, bytes);
  if (status !== null) return status;

  throw new WattmeshError({
    code: 'JOIN_NO_ANSWER',
    message: `the node at ${address} sent an invalid application status`,
    remedy: 'put another node of the community in p2p.seeds',
  });
}

/** Throws JOIN_DEPARTED, JOIN_REFUSED and the codes of `fetchGenesis`. */
export async function applicationStatus(applicant: Applicant) {
  const { status, ...rest } = readStatus(await askSeeds(applicant, { type: 'status' }));
  if (status !== 'departed') return { status, ...rest };

  throw new WattmeshError({
    code: 'JOIN_DEPARTED',
    message: 'the membership of this key has ended',
    remedy: 'apply with new keys: wattmesh init --join ADDRESS --data-dir NEW',
  });
}

/** Throws TX_DUPLICATE, TX_WINDOW_NOT_OPEN and the codes of `householdOf` and `applicationStatus`. */
export async function submitApplication(applicant: Applicant, requestId?: string) {
  const { folder, config, keys } = applicant;
  const earlier = findApplication(folder, requestId);
  if (earlier?.isAccepted) return { ...earlier.answer, repeated: true };

  const signerOf = (seed: string | null) => (seed === null ? null : signerFromSeed(fromHex(seed)!));
  const { signer, member } = householdOf({
    config,
    signer: signerOf(keys.account),
    meterKey: signerOf(keys.meter)?.publicKey,
  });

  const { status, openStep, registration } = await applicationStatus(applicant);
  if (status !== 'unknown') {
    const hasArrived = registration === null || registration === earlier?.answer.registration;
    if (earlier !== null && hasArrived) return earlier.answer;

    throw new WattmeshError({
      code: 'TX_DUPLICATE',
      message: `this key is already ${status}`,
      remedy: 'check its status: wattmesh member status',
    });
  }

  if (openStep === null) {
    throw new WattmeshError({
      code: 'TX_WINDOW_NOT_OPEN',
      message: 'the first order window has not opened',
      remedy: 'register once the community has started trading',
    });
  }

  const body = registrationBody(member, openStep);
  const message = transactionMessage(fromHex(termsOf(applicant).genesisRoot)!, body);
  const transaction = { body, signatures: [signer.sign(message)] };
  const answer = { id: transactionIdHex(transaction), step: openStep, registration: bodyRoot(body).toHex() };

  if (requestId !== undefined) saveApplication(folder, { requestId, answer, isAccepted: false });
  readStatus(
    await askSeeds(applicant, { type: 'register', transaction: encode(Transaction, transaction).toHex() }),
  );
  if (requestId !== undefined) saveApplication(folder, { requestId, answer, isAccepted: true });
  return answer;
}

/** Saves the genesis if the applicant is admitted; otherwise returns the reason for waiting. */
async function tryToJoin(applicant: Applicant): Promise<string | null> {
  const { folder, config } = applicant;
  const { status, registration } = await applicationStatus(applicant);
  if (status === 'unknown')
    return `no registration is pending; run: wattmesh member register --data-dir ${shellWord(folder.root)}`;
  if (status === 'submitted') return 'the registration awaits a block';
  if (status === 'registered') return `the regulator must run: wattmesh regulator admit ${registration}`;
  const { text } = checkFetchedGenesis(await askSeeds(applicant, { type: 'genesis' }), {
    development: config.dev,
    isExpected: (hash) => hash === termsOf(applicant).genesisHash,
  });
  writeFileAtomic(folder.genesis, text, { mode: 0o600 });
  return null;
}

/** Resolves once `genesis.json` is written. Reports each change of status, and retries unreachable seeds. */
export async function awaitAdmission(applicant: Applicant, report: (message: string) => void): Promise<void> {
  const { name } = termsOf(applicant);
  let reported = '';
  for (;;) {
    const reason = await tryToJoin(applicant).catch((error: unknown) => {
      if (!(error instanceof WattmeshError && RETRIED_CODES.includes(error.code))) throw error;
      return `${error.message}; retrying`;
    });
    if (reason === null) return report(`admitted to ${name}; starting`);
    if (reason !== reported) report(`waiting for admission to ${name}: ${reason}`);
    reported = reason;
    await sleep(POLL_MS);
  }
}
