/** pandapower files, and the power flow of those that are read. */
import { parsePandapower } from '../../../node/inputs/feeder/pandapower.ts';
import { STREET_TABLES, writePandapower } from '../../../node/inputs/feeder/testing/pandapower.ts';
import { createPowerFlow } from '../../../node/lab/studies/feeder/power-flow.ts';
import { bytesOfTexts, invariant, orRefused, type Target } from '../interface.ts';

function run(input: Uint8Array): string {
  const { feeder, loads } = parsePandapower(new TextDecoder().decode(input), 'net.json');
  invariant(feeder.tree.length === feeder.buses.length - 1, 'the feeder is not a tree');

  const flow = createPowerFlow(
    feeder,
    loads.map(({ bus }) => bus),
  );
  const figures = flow.solve(loads.map(({ watts }) => watts));
  if (figures === null) return 'unsolved';

  invariant(
    Object.values(figures).every((value) => value === null || (Number.isFinite(value) && value >= 0)),
    'a figure is negative or not finite',
  );
  return 'read';
}

export const feederTarget: Target = {
  name: 'file-pandapower',
  about: 'pandapower networks: refused, or read as a tree whose power flow is finite or has no solution',
  maxBytes: 8192,
  briefRuns: 300,
  mustReach: ['read', 'refused'],
  open: () => ({
    seeds: bytesOfTexts([writePandapower(STREET_TABLES)]),
    words: bytesOfTexts(['null', 'NaN', 'false', '1e99', '-', '0', '[]', '{}']),
    run: orRefused('FEEDER_FILE', run),
  }),
};
