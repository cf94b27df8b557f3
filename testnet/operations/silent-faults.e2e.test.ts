/** Faults that close no socket, injected from outside into a miner and a light node at once. */
import { expect, it } from 'vitest';
import { openHostedTestnet, startMesh } from './testing/hosted-testnet.ts';
import { dropConnections, holdBlackHole, timeRecovery } from './testing/line-faults.ts';
import { canUseNamespaces, changeAddress, PUBLIC_V4 } from './testing/namespaces.ts';

it.skipIf(!canUseNamespaces())(
  'nodes replace dropped connections, and return after a black hole and a new address (needs root)',
  async (context) => {
    const net = await openHostedTestnet(context, { miners: 3, lightNodes: 1 });
    const [reference, , ...victims] = net.nodes;
    await startMesh(net.nodes, 'log.level=debug');

    // A dropped connection never answers again, and a link that was given up returns as `peer up` instead.
    const countRevived = () =>
      net.nodes.flatMap((node) => node.readLog().match(/peer answers again/g) ?? []).length;
    await dropConnections(net, victims);
    const revivedBefore = countRevived();
    console.log(`in sync ${await timeRecovery(reference, victims)} s after dropped connections`);
    expect(countRevived()).toBeGreaterThan(revivedBefore);

    await holdBlackHole(net, victims, 15);
    console.log(`in sync ${await timeRecovery(reference, victims)} s after a black hole`);

    await Promise.all(victims.map(({ machine }, i) => changeAddress(machine, `${PUBLIC_V4}.${200 + i}`)));
    console.log(`in sync ${await timeRecovery(reference, victims)} s after a new address`);
  },
);
