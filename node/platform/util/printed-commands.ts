/**
 * Makes the commands in a text address the user's node. Hints and remedies are written without a node, also by the
 * daemon, which cannot know how it was addressed; whoever prints them for people passes them through here.
 */

/** What a command addresses, which decides the options that it takes. */
export type Addressee =
  'node' | 'regulator' | 'stopped-node' | 'folder' | 'testnet' | 'testnet-node' | 'report';

/** The options that select an addressee, each after a space. */
export type FormatAddress = (addressee: Addressee) => string;

/**
 * The longest entry that a command begins with applies. Loading the declarations instead would slow down every start,
 * so a test compares this table with them.
 */
const COMMANDS: Record<Addressee | 'nobody', string> = {
  node: `status, stop, log-level, top, peers, mine, member, meters, market, prosumer, price, chain, proof, audit, rpc, billing,
    upgrade, recovery, export csv, community kpis, lesson check, regulator policy, regulator registrations,
    regulator actions, regulator simulate-policy, regulator review, regulator authorities, regulator incentives`,
  regulator: 'regulator, upgrade create, upgrade schedule, upgrade cancel, recovery create',
  'stopped-node': 'logs, export chain, lesson tamper',
  folder: `init, start, dev, doctor, config, data, key, member terms, member phone, meters password,
    genesis request, genesis accept`,
  testnet: 'testnet, chain compare',
  'testnet-node': 'testnet kill, testnet start, testnet pause, testnet resume, testnet logs',
  report: 'testnet report',
  nobody: `testnet folder, testnet list, testnet clean, billing send, billing remind, billing write-off,
    billing export, meters simulate, market replay, key new, proof verify`,
};

const ADDRESSEES = new Map(
  Object.entries(COMMANDS).flatMap(([addressee, names]) =>
    names.split(/,\s+/).map((name) => [name, addressee === 'nobody' ? null : (addressee as Addressee)]),
  ),
);

/** Null if the command takes no option that selects a node or testnet. */
export function findAddressee([group = '', action]: readonly string[]): Addressee | null {
  const whole = `${group} ${action}`;
  return ADDRESSEES.get(ADDRESSEES.has(whole) ? whole : group) ?? null;
}

/** Plain words are prose, except in a command's name and as the first argument of a few commands. */
const NAME = [
  'peers (?:add|drop|ban|unban)',
  '(?:status|stop|logs|log-level|top|peers|rpc|init|start|dev|doctor)',
  '(?:regulator (?:miner|oracle|key)|testnet chaos|lesson check|key export|meters password) [a-z][\\w-]*',
  '[a-z]+ [a-z][a-z-]*',
].join('|');

/** A shell word, without the punctuation that follows it. */
const WORD = String.raw`(?:'[^'\n]*'|\\'|"[A-Za-z]:\\[^"\n]*"|[\w/~*=+@%…-]|\.\.\.|[.,:](?=[\w/.]))+`;
/** Only lower-case letters, except for the hex digits of an id and a few values. */
const PROSE = String.raw`(?!(?:[a-f]{2,}|buy|sell|meters)\b)[a-z]+(?![\w/=-]|[.,:]\w)`;
const ARGUMENT = String.raw`--json\b|--[a-z][\w-]* (?!--)${WORD}|(?!${PROSE})${WORD}`;
const COMMAND = new RegExp(String.raw`(?<![\w/.-])wattmesh (${NAME})(?![\w-])((?: (?:${ARGUMENT}))*)`, 'g');

const NEEDS_NO_ADDRESS = / --(?:rpc|url|dir|data-dirs?|help)(?![\w-])/;

/** A second signature, a checkpoint to trust, new keys and a new testnet are not for the user's node. */
const FOR_ANOTHER_NODE =
  /^wattmesh (?:\w+ (?:co)?sign .|chain checkpoint --|init --join|testnet (?:run|up|chaos .+) --)/;

/** So does a command whose clause says where to run it: "on each miner", "its founder must run". */
const ELSEWHERE =
  /\bon (?:a|the|each|every|another) (?:\w+ )?(?:node|peer|miner)|\b(?:founders?|owners)\b|member's node/;
const CLAUSE_END = /[;\n]|\. |, and /;

/** Adds the user's address to each command in `text` that has none, and is not meant for another node. */
export function addressCommands(text: string, formatAddress: FormatAddress): string {
  return text.replace(COMMAND, (command: string, name: string, rest: string, at: number) => {
    const addressee = findAddressee(name.split(' '));
    if (addressee === null || NEEDS_NO_ADDRESS.test(rest) || FOR_ANOTHER_NODE.test(command)) return command;

    const before = text.slice(0, at).split(CLAUSE_END).at(-1);
    const [after] = text.slice(at + command.length).split(CLAUSE_END);
    if (ELSEWHERE.test(`${before} ${after}`)) return command;

    // A node's name is unique only within its testnet.
    const namesNode = addressee === 'testnet-node' ? rest !== '' : / --node\b/.test(rest);
    return command + formatAddress(namesNode ? 'testnet' : addressee);
  });
}
