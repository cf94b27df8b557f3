/** Gives the listeners whose port is 0 the ports that the data folder keeps for them. */
import { choosePorts, keepPorts } from '../../inputs/config/kept-ports.ts';
import type { Assembly } from './assembly.ts';

/** Call it while the store is locked: a second start on the folder would find the running node's ports taken. */
export async function assignPorts({ config, folder, warnings }: Assembly): Promise<void> {
  const choice = await choosePorts(config, folder.ports);
  keepPorts(folder.ports, choice);

  for (const { cause, port, remedy } of choice.changes)
    warnings.push({ code: 'PORT_CHANGED', message: `${cause}, so the node uses port ${port}`, remedy });
}
