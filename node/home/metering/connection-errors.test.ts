import { expect, it } from 'vitest';
import { explainConnectionError } from './connection-errors.ts';

it.each([
  ['UNSPECIFIED', 'EE certificate key too weak', /2048 bits/],
  ['ERR_SSL_DH_KEY_TOO_SMALL', 'dh key too small', /2048 bits/],
  ['CERT_HAS_EXPIRED', 'certificate has expired', /metering\.caFile/],
  ['ECONNREFUSED', 'connect ECONNREFUSED', /start the broker/],
])('names the remedy for %s', (code, message, remedy) => {
  expect(explainConnectionError(Object.assign(new Error(message), { code }))).toEqual({
    message,
    remedy: expect.stringMatching(remedy),
  });
});
