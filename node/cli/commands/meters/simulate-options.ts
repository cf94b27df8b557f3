/** `wattmesh meters simulate`: its options, apart from the work, so that the command is declared without loading it. */
import type { Argv } from 'yargs';
import type { SimulateMetersArguments } from '../../../simulation/meters/interface.ts';
import { checkSeed } from '../../options.ts';

export function withSimulateMetersOptions<T>(y: Argv<T>): Argv<T & SimulateMetersArguments> {
  return y
    .option('broker', {
      type: 'string',
      default: 'mqtt://127.0.0.1:1883',
      describe: "address of the broker; by default a node's own",
    })
    .option('username', { type: 'string', describe: "user at the broker (default: the meter's id)" })
    .option('password-file', {
      type: 'string',
      describe: 'file of the password of every meter at the broker',
    })
    .option('secret-file', {
      type: 'string',
      conflicts: 'password-file',
      describe:
        "file of the secret of a node's own broker, from which the password of each meter follows (hex)",
    })
    .option('confirm', {
      choices: ['puback', 'stored'] as const,
      default: 'puback' as const,
      describe:
        "what ends the care for a reading: the broker's word, or with a broker elsewhere the gateway's",
    })
    .option('preset', { type: 'string', default: 'demo', describe: 'community whose homes are simulated' })
    .option('config', {
      type: 'string',
      describe: "homes of a file of the Prosumers project's shape: docs/guides/seed-config.md",
    })
    .option('meters', { type: 'number', describe: 'number of homes (default: as the preset has)' })
    .option('seed', {
      type: 'string',
      default: '42',
      coerce: checkSeed,
      describe: 'homes and weather follow from it, as those of a testnet with the same seed',
    })
    .option('interval', { type: 'string', default: '2s', describe: 'simulated time between readings' })
    .option('speed', {
      type: 'number',
      default: 1,
      describe: 'simulated seconds in a second; 0: as fast as possible',
    })
    .option('from', { type: 'string', describe: 'simulated start, such as 2025-08-15T07:00Z (default: now)' })
    .option('for', {
      type: 'string',
      describe: 'simulated time until the end, such as 24h (default: no end)',
    })
    .option('cars', { type: 'number', default: 0, describe: 'homes in a hundred that charge a car' })
    .option('state', {
      type: 'string',
      describe: 'folder that remembers registers and what was not delivered, across restarts',
    })
    .option('stdout', {
      type: 'boolean',
      default: false,
      describe: 'prints the readings as JSON lines instead of sending them',
    })
    .option('testnet', {
      type: 'string',
      describe:
        'folder of a testnet: its homes, each at the broker of its own node; --interval is then of the wall clock',
    })
    .option('data-dir', {
      type: 'string',
      conflicts: 'testnet',
      hidden: true,
      describe: "data folder of a node: its own home, with the meter's key and password",
    })
    .option('die-with-parent', {
      type: 'boolean',
      default: false,
      hidden: true,
      describe: 'ends when stdin does',
    }) as unknown as Argv<T & SimulateMetersArguments>;
}
