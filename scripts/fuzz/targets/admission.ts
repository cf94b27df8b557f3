/** The JSON messages between applicants and a members-only chain. */
import { ApplicantRequest, decodeMessage, Refusal } from '../../../node/daemon/setup/admission/messages.ts';
import { fromHex } from '../../../node/platform/util/bytes.ts';
import { bytesOfTexts, invariant, type Target } from '../interface.ts';

function run(input: Uint8Array): string {
  const refusal = decodeMessage(Refusal, input);
  if (refusal !== null) {
    invariant(
      [...refusal.refused].every((character) => character >= ' '),
      'a control character reaches the terminal',
    );
    return 'refusal';
  }
  const request = decodeMessage(ApplicantRequest, input);
  if (request === null) return 'invalid';
  invariant(fromHex(request.proofs) !== null, 'the proofs are not hex');
  if (request.type === 'register')
    invariant(fromHex(request.transaction) !== null, 'the transaction is not hex');
  return request.type;
}

export const admissionTarget: Target = {
  name: 'p2p-applicant',
  about: 'applicant messages: accepted fields are hex, and refusals are printable',
  maxBytes: 4096,
  briefRuns: 300,
  mustReach: ['invalid', 'refusal', 'status', 'register'],
  open: () => ({
    seeds: bytesOfTexts([
      '{"type":"status","proofs":""}',
      '{"type":"register","proofs":"00ff","transaction":"ab"}',
      '{"refused":"\\u001b[2Jno"}',
    ]),
    run,
  }),
};
