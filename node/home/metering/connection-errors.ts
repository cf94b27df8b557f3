/** Why a connection to a broker failed, and what to do about it. */

export interface ConnectionFailure {
  readonly message: string;
  readonly remedy: string;
}

const REMEDY = 'start the broker, or correct metering.broker, username and passwordFile';
const VERSION_REMEDY = 'set metering.protocolVersion to 4 if the broker speaks only MQTT 3.1.1, or else to 5';
const TLS_REMEDY =
  "check metering.caFile, certFile and keyFile, and that the broker's certificate names the host in its URL";
const WEAK_KEY_REMEDY = "replace the broker's certificate: RSA and DH keys need at least 2048 bits";

/** The CONNACK codes of MQTT 3.1.1 and MQTT 5 for a protocol version that the broker does not speak. */
const VERSION_REFUSALS: readonly unknown[] = [1, 0x84];
/** The error codes of Node's TLS layer and of OpenSSL's certificate checks. */
const TLS_CODE = /^ERR_(TLS|SSL|OSSL)_|CERT|^UNABLE_TO_VERIFY_LEAF_SIGNATURE$/;
/** Node.js has no code of its own for a certificate that OpenSSL finds too weak. */
const WEAK_KEY_CODE = /^UNSPECIFIED$|_KEY_TOO_SMALL$/;

/** Some brokers hang up on an unknown protocol version, and a TLS port does on plain MQTT. */
export const CLOSED_UNANSWERED: ConnectionFailure = {
  message: 'it closed the connection without an answer',
  remedy: `check the scheme and port of metering.broker, and ${VERSION_REMEDY}`,
};

export function explainConnectionError(error: Error): ConnectionFailure {
  const { code } = error as { code?: unknown };
  // A name with several addresses fails with an AggregateError, which has a code but no message.
  const message = error.message || String(code);

  if (VERSION_REFUSALS.includes(code)) return { message, remedy: VERSION_REMEDY };
  if (WEAK_KEY_CODE.test(String(code))) return { message, remedy: WEAK_KEY_REMEDY };
  return { message, remedy: TLS_CODE.test(String(code)) ? TLS_REMEDY : REMEDY };
}

/** For a connection that ended without an error. */
export const CONNECTION_LOST: ConnectionFailure = { message: 'the connection was lost', remedy: REMEDY };
