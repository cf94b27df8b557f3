/** Options of `wattmesh meters simulate`, kept separate so that declaring the command does not load its code. */
import type { Argv } from 'yargs';
import { METER_DEFAULTS, type SimulateMetersArguments } from '../../../lab/simulation/meters/interface.ts';
import { seedOption, switchOption } from '../../options.ts';

export function withSimulateMetersOptions<T>(y: Argv<T>): Argv<T & SimulateMetersArguments> {
  return y
    .option('broker', {
      type: 'string',
      default: METER_DEFAULTS.broker,
      describe: "Broker URL (default: the node's built-in broker)",
    })
    .option('username', { type: 'string', describe: 'Broker username (default: the meter ID)' })
    .option('password-file', {
      type: 'string',
      describe: 'File containing the broker password shared by all meters',
    })
    .option('secret-file', {
      type: 'string',
      conflicts: 'password-file',
      describe: "File containing the built-in broker's hex secret, used to derive meter passwords",
    })
    .option('confirm', {
      choices: ['puback', 'stored'] as const,
      default: METER_DEFAULTS.confirm,
      describe:
        "Acknowledgement that completes delivery: the broker's or, with an external broker, the gateway's",
    })
    .option('preset', {
      type: 'string',
      default: METER_DEFAULTS.preset,
      describe: 'Community preset to simulate',
    })
    .option('config', {
      type: 'string',
      describe: 'Load homes from a Prosumers project config file (see docs/reference/seed-config.md)',
    })
    .option('meters', { type: 'number', describe: 'Number of homes (default: from the preset)' })
    .option(
      'seed',
      seedOption(
        METER_DEFAULTS.seed,
        'Random seed for homes and weather; matches a testnet with the same seed',
      ),
    )
    .option('interval', {
      type: 'string',
      default: METER_DEFAULTS.interval,
      describe: 'Simulated time between readings',
    })
    .option('speed', {
      type: 'number',
      default: METER_DEFAULTS.speed,
      describe: 'Simulated seconds per real second (0: as fast as possible)',
    })
    .option('from', { type: 'string', describe: 'Simulated start, such as 2025-08-15T07:00Z (default: now)' })
    .option('for', {
      type: 'string',
      describe: 'Simulated duration, such as 24h (default: unlimited)',
    })
    .option('cars', { type: 'number', default: 0, describe: 'Percentage of homes with an electric vehicle' })
    .option('state', {
      type: 'string',
      describe: 'Directory that persists registers and undelivered readings across restarts',
    })
    .option('stdout', switchOption('Print the readings as JSON lines instead of sending them'))
    .option('testnet', {
      type: 'string',
      describe:
        "Testnet directory: publish each home to its node's broker; --interval is then wall-clock time",
    })
    .option('listen', {
      type: 'string',
      describe: "With --testnet and --state: serve the homes' flows to the nodes at HOST:PORT, for reports",
    })
    .option('data-dir', {
      type: 'string',
      conflicts: 'testnet',
      hidden: true,
      describe: 'Node data directory: simulate its home with its meter key and password',
    })
    .option('die-with-parent', {
      type: 'boolean',
      default: false,
      hidden: true,
      describe: 'Exit when stdin closes',
    }) as unknown as Argv<T & SimulateMetersArguments>;
}
