/** Reads over RPC what the checks of a testnet judge. It is plain data, so tests can record it and plant faults in it. */
import type { RpcCall } from '../../node/daemon/rpc/client-pool.ts';
import type { Manifest } from '../../node/inputs/community/manifest.ts';
import { type ChainData, collectFrom, type NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import { type Expired, findMissing } from '../../node/outputs/reports/chain/lost.ts';
import { createPatientCalls, ignoreSilence, type Patience } from './patient-call.ts';
import { askRecords, listExpired, type RunRecords } from './records.ts';
import { type Verification, verifyNodes } from './verify.ts';

export interface Subject {
  manifest: Manifest;
  /** The market is judged from `fromStep` until before `steps`. */
  fromStep: number;
  steps: number;
  /** The nodes, and `meters`, that a command has stopped or paused. */
  stopped: readonly string[];
  /** The market is read at least up to this block, on which the nodes have agreed; default: the final one. */
  height?: number | undefined;
}

export interface Evidence extends Subject, RunRecords {
  verification: Verification;
  /** Not `complete` if no node returned the full chain. */
  data: ChainData;
  /** Expired transactions that are in no block. */
  missing: Expired[];
}

const NO_DATA: ChainData = {
  url: '',
  blocks: [],
  orders: [],
  trades: [],
  clearings: [],
  settlements: [],
  feederChecks: [],
  emptyRanges: [],
  prosumers: [],
  complete: false,
};

async function readChain(
  source: { url: string; call: RpcCall },
  { manifest, fromStep, steps, nodes, verification, height = 0 }: Omit<Evidence, 'data' | 'missing'>,
): Promise<Pick<Evidence, 'data' | 'missing'>> {
  const data = await collectFrom(source, { height: Math.max(height, verification.height), steps });
  const expired = listExpired(nodes).filter(({ step }) => step >= fromStep);
  const hasPolicyFile = manifest.policyFile !== undefined;
  return { data, missing: await findMissing(source.call, expired, { ...data, hasPolicyFile }) };
}

export async function gatherEvidence(
  subject: Subject,
  addresses: readonly NodeAddress[],
  patience: Patience,
): Promise<Evidence> {
  const running = addresses.filter(({ name }) => !subject.stopped.includes(name));

  // Read first: the verification slows a running chain, which would show in its stale blocks and delays.
  const records = await askRecords(subject, running, createPatientCalls(patience));
  const known = { ...subject, ...records, verification: await verifyNodes(running, patience) };

  const callAt = createPatientCalls(patience);
  for (const [i, { verified, isLight }] of known.verification.nodes.entries()) {
    if (!verified || isLight) continue;

    const { url } = running[i]!;
    const chain = await readChain({ url, call: callAt(url) }, known).catch(ignoreSilence);
    if (chain?.data.complete) return { ...known, ...chain };
  }

  return { ...known, data: NO_DATA, missing: [] };
}
