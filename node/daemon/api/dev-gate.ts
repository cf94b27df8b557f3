/** Gate for the `dev_*` and `lab_*` methods: their code loads on first use, and only on a development or testnet node. */

import { resolve } from 'node:path';
import { isTestnetNode } from '../../inputs/community/testnet-file.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { type DevControls, genesisOf, type NodeAccess } from '../access/node-access.ts';
import { reportSync } from '../access/sync-report.ts';
import type { HandlersOf, Result } from '../rpc/schema/methods.ts';
import type { Queries } from './queries.ts';

/** Returns the controls of a development node. Throws DEV_DISABLED on any other. */
function requireDevControls({ dev, config }: NodeAccess): DevControls {
  if (dev !== undefined) return dev;
  throw new WattmeshError({
    code: 'DEV_DISABLED',
    message: `node ${config.name} is not configured for development`,
    remedy: 'set "dev": true in its node.json and restart it; never do this in production',
  });
}

/** Returns the folder of the running testnet that this node controls. Throws LAB_DISABLED if there is none. */
function requireLabFolder({ config, dataDir }: NodeAccess): string {
  if (config.review) {
    throw new WattmeshError({
      code: 'LAB_DISABLED',
      message: 'this testnet has ended, so it has no nodes to show or to disturb',
      remedy: 'start a testnet: wattmesh testnet up',
    });
  }

  if (config.dev && config.lab !== null) return resolve(dataDir, config.lab);
  throw new WattmeshError({
    code: 'LAB_DISABLED',
    message: 'this node is not part of a testnet that it can control',
    remedy: 'start a testnet, whose nodes support fault injection: wattmesh testnet up',
  });
}

function notInTestnetError({ config }: NodeAccess): WattmeshError {
  return new WattmeshError({
    code: 'LAB_DISABLED',
    message: `node ${config.name} is not part of a testnet`,
    remedy: 'ask a node that "testnet up" or "testnet folder" created',
  });
}

/** Checks that the node belongs to a testnet. Throws LAB_DISABLED. */
function requireTestnet(access: NodeAccess): NodeAccess {
  if (isTestnetNode(access.dataDir, access.config, genesisOf(access))) return access;
  throw notInTestnetError(access);
}

/** Every survey asks every node for this, so it loads no code and reads no file. Throws LAB_DISABLED. */
function reportStatus(access: NodeAccess): Result<'lab_getStatus'> {
  if (access.readGossip === undefined) throw notInTestnetError(access);
  return { sync: reportSync(access), gossip: access.readGossip() };
}

/** Checks that the node can list its testnet's nodes; across machines, only full nodes can. Throws LAB_DISABLED. */
function requireNodeList(access: NodeAccess): NodeAccess {
  if (access.config.lab === null && !access.config.roles.includes('light')) return requireTestnet(access);
  requireLabFolder(access);
  return access;
}

/** Creates a loader that runs `check` on every call, and `load` once, after the first check that passes. */
function createGatedLoader<Input, Loaded>(check: () => Input, load: (input: Input) => Promise<Loaded>) {
  let loaded: Promise<Loaded> | undefined;
  return () => {
    const input = check();
    loaded ??= load(input);
    return loaded;
  };
}

export function gatedDevHandlers(queries: Queries): HandlersOf<'dev' | 'lab'> {
  const dev = createGatedLoader(
    () => requireDevControls(queries.access),
    async (input) => (await import('./dev/dev.ts')).devHandlers(input),
  );
  const contracts = createGatedLoader(
    () => requireDevControls(queries.access),
    async () => (await import('./dev/contracts.ts')).contractHandlers(queries.access),
  );
  const survey = createGatedLoader(
    () => requireNodeList(queries.access),
    async (access) => (await import('./dev/lab.ts')).surveyHandlers(access),
  );
  const expireSurvey = async (): Promise<void> => (await survey()).expire();
  const lab = createGatedLoader(
    () => requireLabFolder(queries.access),
    async (folder) =>
      (await import('./dev/lab.ts')).faultHandlers(folder, queries.access.config.name, expireSurvey),
  );
  const records = createGatedLoader(
    () => requireTestnet(queries.access),
    async (access) => (await import('./dev/records.ts')).recordHandlers(access),
  );

  return {
    dev_getLinks: async (...call) => (await dev()).dev_getLinks(...call),
    dev_setLinks: async (...call) => (await dev()).dev_setLinks(...call),
    dev_setClockSkew: async (...call) => (await dev()).dev_setClockSkew(...call),
    dev_draftContract: async (...call) => (await contracts()).dev_draftContract(...call),
    dev_signContract: async (...call) => (await contracts()).dev_signContract(...call),
    lab_getNodes: async (...call) => (await survey()).lab_getNodes(...call),
    lab_getStatus: async () => reportStatus(queries.access),
    lab_act: async (...call) => (await lab()).lab_act(...call),
    lab_advance: async (...call) => (await lab()).lab_advance(...call),
    lab_getTestnet: async (...call) => (await records()).lab_getTestnet(...call),
    lab_getRecord: async (...call) => (await records()).lab_getRecord(...call),
    lab_getPolicyResults: async (...call) => (await records()).lab_getPolicyResults(...call),
    lab_getActivity: async (...call) => (await records()).lab_getActivity(...call),
    lab_getHomes: async (...call) => (await records()).lab_getHomes(...call),
  };
}
