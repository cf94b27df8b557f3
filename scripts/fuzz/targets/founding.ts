/** Founding requests, which reach the builder from other people. */
import assert from 'node:assert/strict';
import {
  documentText,
  FoundingRequest,
  parseDocument,
  Terms,
} from '../../../node/daemon/setup/founding/documents.ts';
import { founderHome } from '../../../node/daemon/setup/founding/request.ts';
import { requireSignatures, signRequest } from '../../../node/daemon/setup/founding/signatures.ts';
import { CommunityFile } from '../../../node/inputs/community/file/schema.ts';
import { hasCode } from '../../../node/platform/util/errors.ts';
import { bytesOfTexts, type OpenTarget, type Target, textOf } from '../interface.ts';

function open(): OpenTarget {
  const name = 'Home 1';
  const file = CommunityFile.parse({
    name: 'fuzz',
    timeZone: 'Europe/Dublin',
    tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.1 },
    members: [{ name }],
  });
  const signed = signRequest(
    { name, terms: Terms.parse(file), home: founderHome(file, 0), mines: true, address: '/ip6/::1/tcp/4001' },
    { account: '1'.repeat(64), meter: '2'.repeat(64), oracle: '3'.repeat(64), regulator: '4'.repeat(64) },
  );
  return {
    seeds: bytesOfTexts([documentText(signed), JSON.stringify({ ...signed, mines: false })]),
    run(input) {
      try {
        const request = parseDocument('request', textOf(input), FoundingRequest);
        requireSignatures(request, 'request');
        // Round-trip through JSON, which turns -0 into 0.
        assert.deepEqual(JSON.parse(JSON.stringify(request)), signed);
        return 'accepted';
      } catch (error) {
        if (hasCode(error, 'FOUNDING_FILE')) return 'malformed';
        if (hasCode(error, 'FOUNDING_SIGNATURE')) return 'changed';
        throw error;
      }
    },
  };
}

export const foundingTarget: Target = {
  name: 'founding-request',
  about: 'founding requests: refused with a reason, or exactly what the founder signed',
  maxBytes: 8192,
  briefRuns: 300,
  mustReach: ['accepted', 'malformed', 'changed'],
  open,
};
