/** Layout of a node's data folder. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';

export type DataFolder = ReturnType<typeof dataFolder>;

export function dataFolder(root: string) {
  return {
    root,
    /** Genesis of the chain: `{genesis: JSON of the SSZ value, nonce: hex}`. */
    genesis: join(root, 'genesis.json'),
    /** Public terms of a members-only chain, which an applicant holds instead of the genesis. */
    terms: join(root, 'terms.json'),
    /** An applicant's latest registration that had a request id. */
    application: join(root, 'application.json'),
    config: join(root, 'node.json'),
    /** Secrets, mode 0600. */
    keys: join(root, 'keys.json'),
    /** LevelDB. */
    chain: join(root, 'chain'),
    /** LevelDB of a light node: headers and the data proven against them. */
    headers: join(root, 'headers'),
    /** LevelDB of the node's own transactions and their fates. */
    outbox: join(root, 'outbox'),
    /** Token for writes by RPC, mode 0600, new at every start except that after a testnet's save. */
    token: join(root, 'token'),
    /** Key for private reads by RPC, mode 0600, kept until it is replaced. */
    readKey: join(root, 'read-key'),
    /** Hash of the password of the page "My home", mode 0600. */
    homePassword: join(root, 'home-password'),
    /** `{url, pid, startedMs}` of the running node, which the CLI uses to find it. */
    running: join(root, 'running.json'),
    /** The time and the databases of the latest start. */
    lastStart: join(root, 'last-start.json'),
    /** The addresses and bans that `peers add` and `peers ban` have set. */
    peers: join(root, 'peers.json'),
    /** Asks a node that JSON-RPC does not reach to stop; exists only while `wattmesh stop` runs. */
    stopRequest: join(root, 'stop-request'),
    /** The ports that the node has chosen in place of 0. */
    ports: join(root, 'ports.json'),
    /** JSON lines. */
    log: join(root, 'node.log'),
    /** The log before its latest rotation. */
    previousLog: join(root, 'node.log.1'),
    /** Registers and battery of the simulated household. */
    household: join(root, 'household.json'),
    /** Steps in which the meter's readings came from `meters simulate`. */
    simulated: join(root, 'simulated-steps.json'),
    /** The member's sealed orders until they are revealed, mode 0600. */
    sealed: join(root, 'sealed-orders.json'),
    /** JSON lines: why transactions were dropped. */
    dropped: join(root, 'dropped.jsonl'),
    /** JSON lines: the last reorganisations. */
    reorgs: join(root, 'reorgs.jsonl'),
    /** The last blocks that broke a rule, one file each. */
    refused: join(root, 'refused'),
    /** Reports of branches that a deep fork replaced, one subfolder each. */
    abandoned: join(root, 'abandoned'),
    /** LevelDB of the readings of the node's meters. */
    readings: join(root, 'readings'),
    /** JSON lines: the home's reported solar output, mode 0600. */
    solar: join(root, 'solar.jsonl'),
    /** JSON lines: each step's load, PV, charge and set-point, mode 0600. */
    homeSteps: join(root, 'home-steps.jsonl'),
    /** JSON lines: each member's net import in recent settled steps, mode 0600. */
    communitySteps: join(root, 'community-steps.jsonl'),
    /** JSON lines: the main meter's register at recent steps, and why it is not followed, mode 0600. */
    mainMeterSteps: join(root, 'main-meter-steps.jsonl'),
    /** JSON lines, on a testnet's own nodes only: the agent's decisions and their reasons, mode 0600. */
    decisions: join(root, 'decisions.jsonl'),
    /** What the agent has signed for the open steps, from a clean stop on a standing clock to the next start, mode 0600. */
    handover: join(root, 'handover.json'),
    /** The node's client id at an external MQTT broker. */
    mqttClientId: join(root, 'mqtt-client-id'),
    /** Exists while the meter is silent or too slow for trading. */
    meterGap: join(root, 'meter-gap'),
    /** Faults of the meters' registers, and recent pauses of trading. */
    meterNotes: join(root, 'meter-notes.json'),
    /** An oracle's cache of weather service responses. */
    weather: join(root, 'weather'),
    /** A miner's signed upgrade file. */
    upgrade: join(root, 'upgrade.json'),
    /** Accepted recovery checkpoints. */
    checkpoints: join(root, 'checkpoints.json'),
    /** A founder's latest signed request. */
    request: join(root, 'founding-request.json'),
    /** CSV of member ids and names, mode 0600. */
    register: join(root, 'register.csv'),
    /** Closed months, one subfolder each. */
    billing: join(root, 'billing'),
    /** What billing commands have read from final blocks; may be deleted. */
    billingCache: join(root, 'billing-cache'),
    /** Path of the latest backup and checksums of the files in it. */
    lastBackup: join(root, 'last-backup.json'),
    /** Marks a node of a testnet that was copied to other ports, and may sign beside its original. */
    copyId: join(root, 'copy-id'),
    /** Only in the copy that `testnet open` serves: how the testnet ended. */
    ending: join(root, 'ending.json'),
  } as const;
}

export function awaitsAdmission(folder: DataFolder): boolean {
  return existsSync(folder.terms) && !existsSync(folder.genesis);
}
