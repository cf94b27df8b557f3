/** Layout of a node's data folder. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';

export interface DataFolder {
  readonly root: string;
  /** Genesis of the chain: `{genesis: JSON of the SSZ value, nonce: hex}`. */
  readonly genesis: string;
  /** Public terms of a members-only chain, which an applicant holds instead of the genesis. */
  readonly terms: string;
  /** An applicant's latest registration that had a request id. */
  readonly application: string;
  readonly config: string;
  /** Secrets, mode 0600. */
  readonly keys: string;
  /** LevelDB. */
  readonly chain: string;
  /** LevelDB of a light node: headers and the data proven against them. */
  readonly headers: string;
  /** LevelDB of the node's own transactions and their fates. */
  readonly outbox: string;
  /** Token for writes by RPC, mode 0600, new at every start except that after a testnet's save. */
  readonly token: string;
  /** Key for private reads by RPC, mode 0600, kept until it is replaced. */
  readonly readKey: string;
  /** Hash of the password of the page "My home", mode 0600. */
  readonly homePassword: string;
  /** `{url, pid, startedMs}` of the running node, which the CLI uses to find it. */
  readonly running: string;
  /** The addresses and bans that `peers add` and `peers ban` have set. */
  readonly peers: string;
  /** Asks a node without JSON-RPC to end its start; exists only while `wattmesh stop` runs. */
  readonly stopRequest: string;
  /** The ports that the node has chosen in place of 0. */
  readonly ports: string;
  /** JSON lines. */
  readonly log: string;
  /** The log before its latest rotation. */
  readonly previousLog: string;
  /** Registers and battery of the simulated household. */
  readonly household: string;
  /** Steps in which the meter's readings came from `meters simulate`. */
  readonly simulated: string;
  /** The member's sealed orders until they are revealed, mode 0600. */
  readonly sealed: string;
  /** JSON lines: why transactions were dropped. */
  readonly dropped: string;
  /** JSON lines: the last reorganisations. */
  readonly reorgs: string;
  /** Reports of branches that a deep fork replaced, one subfolder each. */
  readonly abandoned: string;
  /** LevelDB of the readings of the node's meters. */
  readonly readings: string;
  /** JSON lines: the home's reported solar output, mode 0600. */
  readonly solar: string;
  /** JSON lines: each step's load, PV, charge and set-point, mode 0600. */
  readonly homeSteps: string;
  /** JSON lines: each member's net import in recent settled steps, mode 0600. */
  readonly communitySteps: string;
  /** JSON lines: the main meter's register at recent steps, and why it is not followed, mode 0600. */
  readonly mainMeterSteps: string;
  /** JSON lines, on a testnet's own nodes only: the agent's decisions and their reasons, mode 0600. */
  readonly decisions: string;
  /** What the agent has signed for the open steps, from a clean stop on a standing clock to the next start, mode 0600. */
  readonly handover: string;
  /** The node's client id at an external MQTT broker. */
  readonly mqttClientId: string;
  /** Exists while the meter is silent or too slow for trading. */
  readonly meterGap: string;
  /** Faults of the meters' registers, and recent pauses of trading. */
  readonly meterNotes: string;
  /** An oracle's cache of weather service responses. */
  readonly weather: string;
  /** A miner's signed upgrade file. */
  readonly upgrade: string;
  /** Accepted recovery checkpoints. */
  readonly checkpoints: string;
  /** A founder's latest signed request. */
  readonly request: string;
  /** CSV of member ids and names, mode 0600. */
  readonly register: string;
  /** Closed months, one subfolder each. */
  readonly billing: string;
  /** What billing commands have read from final blocks; may be deleted. */
  readonly billingCache: string;
  /** Path of the latest backup and checksums of the files in it. */
  readonly lastBackup: string;
  /** Marks a node of a testnet that was copied to other ports, and may sign beside its original. */
  readonly copyId: string;
  /** Only in the copy that `testnet open` serves: how the testnet ended. */
  readonly ending: string;
}

export function dataFolder(root: string): DataFolder {
  return {
    root,
    genesis: join(root, 'genesis.json'),
    terms: join(root, 'terms.json'),
    application: join(root, 'application.json'),
    config: join(root, 'node.json'),
    keys: join(root, 'keys.json'),
    chain: join(root, 'chain'),
    headers: join(root, 'headers'),
    outbox: join(root, 'outbox'),
    token: join(root, 'token'),
    readKey: join(root, 'read-key'),
    homePassword: join(root, 'home-password'),
    running: join(root, 'running.json'),
    peers: join(root, 'peers.json'),
    stopRequest: join(root, 'stop-request'),
    ports: join(root, 'ports.json'),
    log: join(root, 'node.log'),
    previousLog: join(root, 'node.log.1'),
    household: join(root, 'household.json'),
    simulated: join(root, 'simulated-steps.json'),
    sealed: join(root, 'sealed-orders.json'),
    dropped: join(root, 'dropped.jsonl'),
    reorgs: join(root, 'reorgs.jsonl'),
    abandoned: join(root, 'abandoned'),
    readings: join(root, 'readings'),
    solar: join(root, 'solar.jsonl'),
    homeSteps: join(root, 'home-steps.jsonl'),
    communitySteps: join(root, 'community-steps.jsonl'),
    mainMeterSteps: join(root, 'main-meter-steps.jsonl'),
    decisions: join(root, 'decisions.jsonl'),
    handover: join(root, 'handover.json'),
    mqttClientId: join(root, 'mqtt-client-id'),
    meterGap: join(root, 'meter-gap'),
    meterNotes: join(root, 'meter-notes.json'),
    weather: join(root, 'weather'),
    checkpoints: join(root, 'checkpoints.json'),
    upgrade: join(root, 'upgrade.json'),
    request: join(root, 'founding-request.json'),
    billing: join(root, 'billing'),
    billingCache: join(root, 'billing-cache'),
    register: join(root, 'register.csv'),
    copyId: join(root, 'copy-id'),
    ending: join(root, 'ending.json'),
    lastBackup: join(root, 'last-backup.json'),
  };
}

export function awaitsAdmission(folder: DataFolder): boolean {
  return existsSync(folder.terms) && !existsSync(folder.genesis);
}
