/** Names another dashboard when a fault has taken away the node whose dashboard was printed. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isResponding } from '../../../../testnet/launcher/launcher.ts';
import type { Testnet } from '../../../../testnet/launcher/state.ts';
import { listRunning } from '../../../../testnet/network/parts.ts';
import { isDiskFull } from '../../../platform/files/no-space.ts';

/** In the order in which their dashboards are offered: a light node has no view of the community. */
function listOffered(testnet: Testnet) {
  return listRunning(testnet).sort((a, b) => Number(a.isLight) - Number(b.isLight));
}

/** Call it before the fault, and the returned function after it. That gives a JSON field and a line, or neither. */
export function watchDashboard(
  testnet: Testnet,
): () => Promise<{ fields: { dashboard?: string }; lines: string[] }> {
  // The user may have moved on to the dashboard that an earlier fault named.
  const path = join(testnet.dir, 'last-dashboard');
  const named = existsSync(path) ? readFileSync(path, 'utf8') : null;
  const printed = listOffered(testnet).filter(({ name }, i) => i === 0 || name === named);

  return async () => {
    const left = listOffered(testnet);
    const gone = printed.find((node) => !left.some(({ name }) => name === node.name));
    if (gone === undefined) return { fields: {}, lines: [] };

    for (const { name, url } of left) {
      if (!(await isResponding(url))) continue;

      const dashboard = `${url}/network`;
      if (!isDiskFull(testnet.dir)) writeFileSync(path, name);
      return {
        fields: { dashboard },
        lines: [`The dashboard of ${gone.name} is unavailable; use that of ${name}: ${dashboard}`],
      };
    }
    return { fields: {}, lines: [] };
  };
}
