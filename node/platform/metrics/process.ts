/** The Prometheus client's metrics of this process, corrected for a client that is only loaded at the first scrape. */
import { type Counter, collectDefaultMetrics, Registry } from '@prometheus-io/client';

/** After a sleep, the client makes up for every missed sample in one loop. Its default of 100 ms would freeze the node. */
const UTILISATION_SAMPLE_MS = 5000;

/** The client counts CPU time from its own start. */
function addEarlierCpuTime(registry: Registry, { user, system }: NodeJS.CpuUsage): void {
  const microseconds = {
    process_cpu_user_seconds_total: user,
    process_cpu_system_seconds_total: system,
    process_cpu_seconds_total: user + system,
  };
  for (const [name, used] of Object.entries(microseconds))
    (registry.getSingleMetric(name) as Counter).inc(used / 1e6);
}

/** Without a sample since the last scrape, the client reports a maximum lag of 0 and a minimum of 292 years. */
function markUnmeasuredLag(text: string): string {
  if (!/^nodejs_eventloop_lag_max_seconds 0$/m.test(text)) return text;
  return text.replace(/^(nodejs_eventloop_lag_\w*seconds) .*$/gm, '$1 NaN');
}

/** Starts the collectors. Returns the function that renders their values in the Prometheus text format. */
export function watchProcess(): () => Promise<string> {
  const registry = new Registry();
  const earlier = process.cpuUsage();

  collectDefaultMetrics({ register: registry, eventLoopUtilizationTimeout: UTILISATION_SAMPLE_MS });
  addEarlierCpuTime(registry, earlier);

  return async () => markUnmeasuredLag(await registry.metrics());
}
