/** TLS material for the connection to an external broker. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { resolve } from 'node:path';
import { decodeText, MAX_BYTES, readFileLimited } from '../../platform/files/read-file.ts';
import { WattmeshError } from '../../platform/util/errors.ts';

export interface TlsSettings {
  broker: string;
  caFile: string | null;
  certFile: string | null;
  keyFile: string | null;
}

/** PEM text, named as `tls.connect` expects it. Empty: default authorities, no client certificate. */
export interface BrokerTls {
  ca?: string;
  cert?: string;
  key?: string;
}

const TLS_URL = /^(?:mqtts|wss|tls|ssl):/;
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]*(?:-----END CERTIFICATE-----)?/g;

function invalid(message: string, remedy: string, cause?: unknown): WattmeshError {
  return new WattmeshError({ code: 'METER_TLS_INVALID', message, remedy, cause });
}

/** Removes what editors and pasting add: other encodings and line endings, indentation, blank lines. */
function pemText(bytes: Buffer): string {
  const lines = decodeText(bytes).text.split(/[\r\n]/);
  return lines
    .map((line) => line.trim())
    .filter(Boolean)
    .join('\n');
}

function parseCertificates(bytes: Buffer): X509Certificate[] {
  const blocks = pemText(bytes).match(CERTIFICATE) ?? [bytes];
  return blocks.map((block) => new X509Certificate(block));
}

function load<T>(setting: string, path: string, parse: (bytes: Buffer) => T): T {
  try {
    return parse(readFileLimited(path, MAX_BYTES.secret));
  } catch (cause) {
    const expected = setting === 'keyFile' ? 'an unencrypted PEM private key' : 'a PEM or DER certificate';
    throw invalid(
      `metering.${setting}: cannot read ${expected} from ${path}: ${(cause as Error).message}`,
      `set metering.${setting} to a readable file that contains ${expected}`,
      cause,
    );
  }
}

function loadClientIdentity(certPath: string, keyPath: string): BrokerTls {
  const chain = load('certFile', certPath, parseCertificates);
  const key = load('keyFile', keyPath, (bytes) => createPrivateKey(pemText(bytes)));
  if (!chain[0]!.checkPrivateKey(key)) {
    throw invalid(
      `the private key ${keyPath} does not match the certificate ${certPath}`,
      'use the key that the certificate was issued for, and put the client certificate first in its file',
    );
  }
  return { cert: chain.join(''), key: key.export({ type: 'pkcs8', format: 'pem' }).toString() };
}

/** Reads and validates the files; paths are relative to `dataDir`. Throws METER_TLS_INVALID. */
export function readBrokerTls(settings: TlsSettings, dataDir: string): BrokerTls {
  const { broker, caFile, certFile, keyFile } = settings;
  if ((caFile ?? certFile ?? keyFile) !== null && !TLS_URL.test(broker)) {
    throw invalid(
      `TLS files are configured, but metering.broker (${broker}) is not encrypted`,
      'use an mqtts:// or wss:// broker, or remove metering.caFile, certFile and keyFile',
    );
  }

  if ((certFile === null) !== (keyFile === null)) {
    throw invalid(
      'a client certificate needs both metering.certFile and metering.keyFile',
      'set both (they may name the same file) or neither',
    );
  }

  const tls: BrokerTls =
    certFile === null || keyFile === null
      ? {}
      : loadClientIdentity(resolve(dataDir, certFile), resolve(dataDir, keyFile));
  if (caFile !== null) tls.ca = load('caFile', resolve(dataDir, caFile), parseCertificates).join('');
  return tls;
}
