/** Plans and writes the folder of a home that joins a testnet after its genesis. */

import { HEATING_TYPES, hasHousehold } from '../../node/chain/protocol/households.ts';
import { writeNodeFolder } from '../../node/daemon/setup/node-folder.ts';
import { drawHomes, type Home } from '../../node/inputs/community/community.ts';
import { presetOf } from '../../node/inputs/community/configured.ts';
import { describeRoof } from '../../node/inputs/community/file/homes.ts';
import { describeSite } from '../../node/inputs/community/file/typical-home.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { buildGenesis } from '../../node/inputs/community/genesis.ts';
import {
  isMinerOnly,
  listFounders,
  type Manifest,
  type ManifestNode,
} from '../../node/inputs/community/manifest.ts';
import { HOME_MODEL_FILE, readHomeModel, writeHomeModel } from '../../node/inputs/community/model-file.ts';
import { createRng, deriveSeed } from '../../node/platform/util/rng.ts';
import { buildNodeConfig, deriveNodeKeys, seedAddresses } from './folders.ts';

/** Draws a home from the preset's ranges, next to a founder's. The seed and the node's name decide it. */
export function drawNewHome(manifest: Manifest, name: string): Home {
  const seed = deriveSeed(BigInt(manifest.seed), `newcomer ${name}`);
  const [home] = drawHomes({ ...presetOf(manifest).community, prosumers: 1 }, seed);

  const founders = listFounders(manifest).filter((node) => !isMinerOnly(node));
  const { neighbourhood, latitudeMicroDeg, longitudeMicroDeg } =
    founders[createRng(seed).below(founders.length)]!.home!;
  return {
    ...home!,
    neighbourhood,
    latitudeMicroDeg: roundPlace(latitudeMicroDeg),
    longitudeMicroDeg: roundPlace(longitudeMicroDeg),
  };
}

/** A registration gives its place in hundredths of a degree. */
const roundPlace = (microDeg: number): number => 10_000 * Math.round(microDeg / 10_000);

/** Models an average home with the usual roof. A founder's model gives the community file's weather and public scheme. */
function buildModel(home: Home, root: string): Parameters<typeof writeHomeModel>[1] {
  const { series, climateShiftMs, typical, scheme } = readHomeModel(root, { homeModel: HOME_MODEL_FILE })!;
  const arrays = [{ ...describeRoof({}, home), share: 1, factor: 1 }];

  return {
    scheme,
    ...(climateShiftMs !== undefined && { climateShiftMs }),
    ...(typical && { typical: { ...describeSite({ months: typical.climate }), arrays } }),
    ...(series && { series: { ...series, loadWh: undefined, pvWh: undefined } }),
  };
}

/** The median founder's credit limit, which the regulator grants without naming it. */
function findUsualLimit(manifest: Manifest): bigint {
  const limits = buildGenesis(manifest)
    .members.filter(hasHousehold)
    .map(({ creditLimitNanoEur }) => creditLimitNanoEur);
  return limits.sort((a, b) => Number(a - b))[limits.length >> 1]!;
}

export async function writeNewcomerFolder(
  dir: string,
  manifest: Manifest,
  node: ManifestNode,
  genesis: string,
): Promise<void> {
  const config = buildNodeConfig(manifest, node, await seedAddresses(manifest, node));
  config.household!.home = {
    ...node.home!,
    heating: HEATING_TYPES[node.home!.heating]!,
    creditLimitNanoEur: String(findUsualLimit(manifest)),
  };

  const root = nodeFolder(dir, node.name);
  const model = manifest.community && buildModel(node.home!, nodeFolder(dir, manifest.nodes[0]!.name));
  writeNodeFolder(root, { genesis, config, keys: deriveNodeKeys(manifest, node) });
  writeHomeModel(root, model);
}
