/** Names another dashboard when a fault has taken away the node whose dashboard was printed. */
import { isResponding } from '../../../../testnet/launcher/launcher.ts';
import type { Testnet } from '../../../../testnet/launcher/state.ts';
import { listRunning } from '../../../../testnet/network/parts.ts';

/** In the order in which their dashboards are offered: a light node has no view of the community. */
function listOffered(testnet: Testnet) {
  return listRunning(testnet).sort((a, b) => Number(a.isLight) - Number(b.isLight));
}

/** Call it before the fault, and the returned function after it. That gives a JSON field and a line, or neither. */
export function watchDashboard(
  testnet: Testnet,
): () => Promise<{ fields: { dashboard?: string }; lines: string[] }> {
  const [front] = listOffered(testnet);

  return async () => {
    const left = listOffered(testnet);
    const isGone = front !== undefined && !left.some(({ name }) => name === front.name);

    for (const { name, url } of isGone ? left : []) {
      if (!(await isResponding(url))) continue;

      const dashboard = `${url}/network`;
      return {
        fields: { dashboard },
        lines: [`The dashboard of ${front!.name} is gone; ${name} has one: ${dashboard}`],
      };
    }
    return { fields: {}, lines: [] };
  };
}
