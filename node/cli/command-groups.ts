/** The top-level commands under their headings, in `--help` order. Each is loaded on demand. */
import type { Declare } from './command-tree.ts';

type LoadCommand = () => Promise<Declare>;

export const COMMAND_GROUPS: Record<string, Record<string, LoadCommand>> = {
  Experiment: {
    testnet: async () => (await import('./commands/testnet/command.ts')).testnetCommand,
    simulate: async () => (await import('./commands/simulate/command.ts')).simulateCommand,
    lesson: async () => (await import('./commands/lesson/command.ts')).lessonCommand,
    report: async () => (await import('./commands/report/command.ts')).reportCommand,
    forecast: async () => (await import('./commands/forecast/command.ts')).forecastCommand,
    dev: async () => (await import('./commands/dev/command.ts')).devCommand,
  },
  'Plan and bill': {
    community: async () => (await import('./commands/community/command.ts')).communityCommand,
    billing: async () => (await import('./commands/billing/command.ts')).billingCommand,
    inspect: async () => (await import('./commands/inspect/command.ts')).inspectCommand,
  },
  'Run a node': {
    init: async () => (await import('./commands/node/lifecycle.ts')).initCommand,
    start: async () => (await import('./commands/node/lifecycle.ts')).startCommand,
    stop: async () => (await import('./commands/node/control.ts')).stopCommand,
    status: async () => (await import('./commands/node/status.ts')).statusCommand,
    top: async () => (await import('./commands/top/command.ts')).topCommand,
    peers: async () => (await import('./commands/node/peers.ts')).peersCommand,
    logs: async () => (await import('./commands/node/control.ts')).logsCommand,
    'log-level': async () => (await import('./commands/node/control.ts')).logLevelCommand,
    mine: async () => (await import('./commands/mine/command.ts')).mineCommand,
    config: async () => (await import('./commands/config/command.ts')).configCommand,
    data: async () => (await import('./commands/data/command.ts')).dataCommand,
    doctor: async () => (await import('./commands/doctor/command.ts')).doctorCommand,
  },
  'Take part as a member': {
    member: async () => (await import('./commands/member/command.ts')).memberCommand,
    meters: async () => (await import('./commands/meters/command.ts')).metersCommand,
    market: async () => (await import('./commands/market/command.ts')).marketCommand,
    prosumer: async () => (await import('./commands/prosumer/command.ts')).prosumerCommand,
    price: async () => (await import('./commands/price/command.ts')).priceCommand,
    key: async () => (await import('./commands/key/command.ts')).keyCommand,
  },
  Govern: {
    genesis: async () => (await import('./commands/genesis/command.ts')).genesisCommand,
    regulator: async () => (await import('./commands/regulator/command.ts')).regulatorCommand,
    upgrade: async () => (await import('./commands/upgrade/command.ts')).upgradeCommand,
    recovery: async () => (await import('./commands/recovery/command.ts')).recoveryCommand,
  },
  Verify: {
    chain: async () => (await import('./commands/chain/command.ts')).chainCommand,
    proof: async () => (await import('./commands/proof/command.ts')).proofCommand,
    audit: async () => (await import('./commands/audit/command.ts')).auditCommand,
  },
  Automate: {
    export: async () => (await import('./commands/export/command.ts')).exportCommand,
    rpc: async () => (await import('./commands/rpc/command.ts')).rpcCommand,
    completion: async () => (await import('./commands/completion/command.ts')).withCompletion,
  },
};

export const COMMANDS = new Map(Object.values(COMMAND_GROUPS).flatMap((group) => Object.entries(group)));

/** Loads the declaration of the top-level command `name`, or all of them if there is no such command. */
export function loadDeclarations(name = ''): Promise<Declare[]> {
  const named = COMMANDS.get(name);
  return Promise.all((named ? [named] : [...COMMANDS.values()]).map((load) => load()));
}
