/**
 * Machines and NAT routers made of Linux namespaces. Each has its own network and mounts, is held by a child process,
 * and ends with the test. Nothing is linked or routed to the real machine's network.
 */
import { type ChildProcess, execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

const ENV = { PATH: `${process.env.PATH}:/usr/sbin:/sbin`, NO_COLOR: '1' };
const PROGRAMS = ['conntrack', 'curl', 'dnsmasq', 'ip', 'miniupnpd', 'nft', 'nsenter', 'setpriv', 'ss', 'tc'];
const UNSHARE = ['--net', '--mount', '--propagation', 'private'];

/** Both are reserved for documentation. */
export const PUBLIC_V4 = '198.51.100';
export const PUBLIC_V6 = '2001:db8:';
/** Every home has the same addresses. */
export const LAN = { router: '192.168.1.1', home: '192.168.1.10' };

/** NAT that picks random ports and drops what nobody asked for. */
const ROUTER_RULES = `
table ip router {
  chain forwards { type nat hook prerouting priority -100; }
  chain out { type nat hook postrouting priority 100; oifname "wan" masquerade random; }
  chain local { type filter hook input priority 0; iifname "wan" ct state != established drop; }
  chain through {
    type filter hook forward priority 0; policy drop;
    ct state established,related accept; ct status dnat accept; iifname "lan" ct state new accept
  }
}`;

export function canUseNamespaces(): boolean {
  if (process.getuid?.() !== 0) return false;

  const check = `${PROGRAMS.map((name) => `command -v ${name}`).join(' && ')} && nft list ruleset`;
  return spawnSync('unshare', [...UNSHARE, 'sh', '-c', check], { env: ENV }).status === 0;
}

export interface Machine {
  readonly name: string;
  readonly pid: number;
  run(...argv: string[]): Promise<string>;
  shell(script: string): Promise<string>;
  /** Starts a program whose output is appended to the machine's log file. */
  start(...argv: string[]): ChildProcess;
  /** Both directions of the machine's line, with all headers. */
  countBytes(): number;
}

interface Lab {
  readonly dir: string;
  readonly children: ChildProcess[];
}

async function createMachine({ dir, children }: Lab, name: string): Promise<Machine> {
  // `cat` ends with its input, and so with the test's process.
  const holder = spawn('unshare', [...UNSHARE, 'sh', '-c', 'echo && exec cat'], {
    env: ENV,
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  children.push(holder);
  await once(holder.stdout, 'readable');

  const pid = holder.pid!;
  for (const kind of ['net', 'mnt']) {
    const isShared = readlinkSync(`/proc/${pid}/ns/${kind}`) === readlinkSync(`/proc/self/ns/${kind}`);
    if (isShared) throw new Error(`${name} has no ${kind} namespace of its own`);
  }

  const enter = ['--target', String(pid), '--net', '--mount', '--wd'];
  const run = async (...argv: string[]): Promise<string> =>
    (await promisify(execFile)('nsenter', [...enter, ...argv], { env: ENV })).stdout;
  await run('ip', 'link', 'set', 'lo', 'up');

  return {
    name,
    pid,
    run,
    shell: (script) => run('sh', '-ec', script),
    start(...argv) {
      const log = openSync(join(dir, `${name}.log`), 'a');
      const child = spawn('nsenter', [...enter, 'setpriv', '--pdeathsig', 'KILL', ...argv], {
        env: ENV,
        stdio: ['pipe', log, log],
      });
      closeSync(log);
      children.push(child);
      return child;
    },
    countBytes() {
      const counters = /wan:(.*)/.exec(readFileSync(`/proc/${pid}/net/dev`, 'utf8'))![1]!;
      const [received, , , , , , , , sent] = counters.trim().split(/\s+/).map(Number);
      return received! + sent!;
    },
  };
}

export async function stopProgram(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  child.kill(signal);
  await once(child, 'exit');
}

/** Makes the machine ask only the lab's name server. The mounts are in its own namespace. */
async function setNameServer({ dir }: Lab, machine: Machine, server: string): Promise<void> {
  const files = { 'resolv.conf': `nameserver ${server}\n`, 'nsswitch.conf': 'hosts: files dns\n' };
  for (const [name, text] of Object.entries(files)) {
    const path = join(dir, `${machine.name}-${name}`);
    writeFileSync(path, text);
    await machine.run('mount', '--no-mtab', '--bind', path, `/etc/${name}`);
  }
}

/** Gives the machine public addresses, IPv4 or IPv6. */
async function plugIn(provider: Machine, machine: Machine, addresses: readonly string[]): Promise<void> {
  // Without segmentation offload, a dropped packet is one segment, as on a real line.
  await machine.shell(
    `ip link add wan gso_max_segs 1 type veth peer name ${machine.name} netns ${provider.pid}`,
  );
  await provider.shell(`ip link set ${machine.name} master internet up`);

  for (const address of addresses) {
    await machine.shell(`ip addr add ${address}${address.includes(':') ? '/64 nodad' : '/24'} dev wan`);
  }
  await machine.shell('ip link set wan up');
}

/** Connects a home through a NAT router, without IPv6. */
async function putBehind(router: Machine, home: Machine): Promise<void> {
  await home.shell('echo 1 > /proc/sys/net/ipv6/conf/default/disable_ipv6');
  await router.shell(`
    echo 1 > /proc/sys/net/ipv6/conf/default/disable_ipv6
    ip link add lan type veth peer name wan netns ${home.pid}
    ip addr add ${LAN.router}/24 dev lan
    ip link set lan up
    echo 1 > /proc/sys/net/ipv4/ip_forward
    echo '${ROUTER_RULES}' | nft -f -`);
  await home.shell(`
    ip addr add ${LAN.home}/24 dev wan
    ip link set wan up
    ip route add default via ${LAN.router}`);
}

/** Drops the matching packets where they arrive, because a sender's own firewall would report the loss to its socket. */
async function dropArriving(host: Machine, matches: readonly string[]): Promise<void> {
  const rules = matches.map((match) => `iifname "wan" ${match} drop;`).join(' ');
  await host.shell(`echo '
    table inet faults; delete table inet faults
    table inet faults {
      chain arriving { type filter hook prerouting priority 0; ${rules} }
    }' | nft -f -`);
}

/**
 * Creates an isolated network with a name server. `names` lists the addresses of each host name. Call `close` also
 * after a failure.
 */
export function createInternet(dir: string, names: Record<string, string[]>) {
  const lab: Lab = { dir, children: [] };
  const hosts: Machine[] = [];
  const ready = (async () => {
    const provider = await createMachine(lab, 'provider');
    await provider.shell(`
      ip link add internet type bridge
      ip addr add ${PUBLIC_V4}.1/24 dev internet
      ip addr add ${PUBLIC_V6}:1/64 dev internet nodad
      ip link set internet up`);

    const records = Object.entries(names).map(([name, addresses]) => `--host-record=${name},${addresses}`);
    const isolated = ['--conf-file=/dev/null', '--no-resolv', '--no-hosts', '--local=/#/'];
    provider.start('dnsmasq', '--no-daemon', ...isolated, ...records);
    return provider;
  })();

  return {
    async addHost(name: string, addresses: string[]): Promise<Machine> {
      const provider = await ready;
      const host = await createMachine(lab, name);
      await plugIn(provider, host, addresses);
      await setNameServer(lab, host, addresses[0]!.includes(':') ? `${PUBLIC_V6}:1` : `${PUBLIC_V4}.1`);
      hosts.push(host);
      return host;
    },

    async addHome(name: string, address: string): Promise<{ home: Machine; router: Machine }> {
      const home = await createMachine(lab, name);
      const router = await createMachine(lab, `router-${name}`);
      await plugIn(await ready, router, [address]);
      await putBehind(router, home);
      await setNameServer(lab, home, `${PUBLIC_V4}.1`);
      return { home, router };
    },

    /** The machine falls silent, without closing its connections. */
    unplug: async ({ name }: Machine) => void (await (await ready).shell(`ip link set ${name} nomaster`)),

    /** Silently drops the packets to hosts that match any of these nftables expressions. Replaces the earlier ones. */
    drop: async (...matches: string[]) =>
      void (await Promise.all(hosts.map((host) => dropArriving(host, matches)))),

    /** Limits the machine's download, and drops the packets that would queue for longer than `queueSeconds`. */
    async throttle({ name }: Machine, kbitPerSecond: number, queueSeconds: number): Promise<void> {
      const limit = `tbf rate ${kbitPerSecond}kbit burst 3000 latency ${queueSeconds}s`;
      await (await ready).shell(`tc qdisc replace dev ${name} root ${limit}`);
    },

    /** The bytes that a throttled download has delivered, and the packets that it has dropped. */
    async readThrottle({ name }: Machine): Promise<{ bytes: number; drops: number }> {
      return JSON.parse(await (await ready).shell(`tc -statistics -json qdisc show dev ${name}`))[0];
    },

    close: async () => void (await Promise.all(lab.children.map((child) => stopProgram(child, 'SIGKILL')))),
  };
}

/** A provider's daily reconnect: the router or host gets another address, and a router forgets its connections. */
export async function changeAddress(machine: Machine, address: string): Promise<void> {
  await machine.shell(`ip -4 addr flush dev wan; ip addr add ${address}/24 dev wan; conntrack --flush`);
}

export async function forwardPort(router: Machine, port: number): Promise<void> {
  await router.shell(`nft add rule ip router forwards iifname wan tcp dport ${port} dnat to ${LAN.home}`);
}
