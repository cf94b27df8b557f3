/** Initialises a single development node that is its chain's only miner. */
import { randomBytes } from 'node:crypto';
import { STATUS } from '../../chain/protocol/membership.ts';
import type { Genesis, Params } from '../../chain/protocol/types.ts';
import { versionField } from '../../chain/protocol/versions.ts';
import { drawHomes } from '../../inputs/community/community.ts';
import { requirePreset } from '../../inputs/community/configured.ts';
import { publicKeyOf } from '../../inputs/community/keys.ts';
import { NodeConfig } from '../../inputs/config/node-config.ts';
import { genesisFileText, writeNodeFolder } from './node-folder.ts';

export interface InitOptions {
  preset: string;
  dataDir: string;
  rpcPort: number;
  p2pPort: number;
  /** Address to listen on for peers. */
  p2pHost: string;
  /** Destination of the meter's readings. If absent, the node reads the simulated home directly. */
  metering?: { port: number };
  /** Seed of the simulated home and its weather; random by default. Keys are always random. */
  seed?: number;
}

const NAME = 'dev';

/** A real-time preset follows today's calendar, with steps aligned to the clock. Others are unchanged. */
function onRealCalendar(params: Params, timeMs: number): Params {
  if (params.stepMs !== params.stepNominalMs) return params;
  const calendarStartMs = Math.ceil((timeMs + params.firstStepDelayMs) / params.stepMs) * params.stepMs;
  return { ...params, calendarStartMs, firstStepDelayMs: calendarStartMs - timeMs };
}

/** Writes the folder with fresh random keys; throws PRESET_UNKNOWN, DATA_FOLDER_IN_USE. */
export async function initNode(options: InitOptions): Promise<{ dataDir: string; preset: string }> {
  const preset = requirePreset(options.preset);
  const key = () => new Uint8Array(randomBytes(32));
  const seeds = { peer: key(), account: key(), meter: key(), oracle: key(), regulator: key() };

  const seed = options.seed ?? randomBytes(7).readUIntBE(0, 6);
  const [home] = drawHomes({ ...preset.community, prosumers: 1 }, BigInt(seed));
  const member = {
    key: publicKeyOf(seeds.account),
    meterKey: publicKeyOf(seeds.meter),
    ...home!,
    status: STATUS.active,
    suspendedUntilStep: 0,
    creditLimitNanoEur: preset.community.creditLimitNanoEur,
  };

  const timeMs = Date.now();
  const genesis: Genesis = {
    name: new TextEncoder().encode(`${preset.name}-dev`),
    timeMs,
    ...versionField(preset.protocol),
    params: onRealCalendar(preset.params, timeMs),
    policy: preset.policy,
    members: [member],
    miners: [{ member: 0, key: member.key }],
    regulatorThreshold: 1,
    regulators: [publicKeyOf(seeds.regulator)],
    oracles: [publicKeyOf(seeds.oracle)],
    feederKey: new Uint8Array(32),
    grantNanoEur: preset.grantNanoEur,
  };

  const config = NodeConfig.parse({
    name: NAME,
    roles: ['miner', 'prosumer', 'regulator', 'oracle'],
    member: 0,
    oracle: 0,
    p2p: { host: options.p2pHost, port: options.p2pPort },
    rpc: { port: options.rpcPort },
    mining: {},
    feeds: { seed: String(seed) },
    household: { seed: String(seed), ...preset.household },
    metering: options.metering ?? null,
    log: {},
    dev: true,
  });

  writeNodeFolder(options.dataDir, {
    genesis: genesisFileText(genesis, { development: true }),
    config,
    keys: {
      peer: seeds.peer.toHex(),
      account: seeds.account.toHex(),
      meter: seeds.meter.toHex(),
      oracle: seeds.oracle.toHex(),
      regulator: seeds.regulator.toHex(),
    },
  });
  return { dataDir: options.dataDir, preset: preset.name };
}
