/** `wattmesh member phone`: turns the page "My home" on or off for the home network. */
import { rmSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { createPassword } from '../../../daemon/rpc/home/login.ts';
import { isLocalAddress } from '../../../daemon/rpc/home/server.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { readKeptPorts } from '../../../inputs/config/kept-ports.ts';
import { readNodeConfig } from '../../../inputs/config/layers.ts';
import { HomePageConfig } from '../../../inputs/config/node-config.ts';
import { hostAndPort } from '../../../platform/util/hosts.ts';
import { checkPortOption } from '../../options.ts';
import { printResult } from '../../output.ts';
import { writeSettings } from './write-settings.ts';

interface Options {
  port: number | undefined;
  off: boolean;
  json: boolean;
}

function urlsOf({ host, port }: HomePageConfig): string[] {
  const local = Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .filter(({ family, internal, address }) => family === 'IPv4' && !internal && isLocalAddress(address))
    .map(({ address }) => address);
  const hosts = ['', '0.0.0.0', '::'].includes(host) ? local : [host];
  return hosts.map((address) => `http://${hostAndPort(address, port)}`);
}

/** Throws USAGE, CONFIG_MISSING, CONFIG_INVALID. */
export function setUpPhone(dataDir: string, { port, off, json }: Options): void {
  const folder = dataFolder(dataDir);
  const before = readNodeConfig({ path: folder.config, env: {}, settings: [] }).config.homePage;
  if (off) {
    rmSync(folder.homePassword, { force: true });
    if (before !== undefined) writeSettings(folder.config, { homePage: undefined });
    printResult(json, { urls: [], password: null }, () => [
      'The password is deleted and every phone is logged out. The port closes when the node restarts.',
    ]);
    return;
  }
  checkPortOption(port);
  const homePage = HomePageConfig.parse({ ...before, port: port ?? before?.port });
  const isChanged = homePage.port !== before?.port;
  if (isChanged) writeSettings(folder.config, { homePage });
  const password = createPassword(folder.homePassword);
  const urls = urlsOf({
    ...homePage,
    port: homePage.port || (readKeptPorts(folder.ports)?.homePage?.[0] ?? 0),
  });
  printResult(json, { urls, password }, () => [
    `${isChanged ? 'Restart the node. Then open' : 'Open'} this address on a phone in your home network:`,
    ...(urls.length > 0 ? urls : ['(none: this computer is not connected to a home network)']).map(
      (url) => `  ${url}`,
    ),
    `Password: ${password}`,
    'It is shown only now. Repeat this command for a new one, which logs every phone out.',
    'After a restart of the node, log in again with the same password.',
    'The connection is not encrypted: others in your home network could read the page and the password.',
  ]);
}
