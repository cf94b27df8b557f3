/** `metrics.md`: the metrics served at `/metrics`. */
import { METRICS } from '../../node/platform/metrics/registry.ts';
import { cell, code, page, table } from './markdown.ts';

export function metricsPage(): string {
  const rows = Object.entries(METRICS).map(([name, { kind, help }]) => [code(name), kind, cell(help)]);
  return page('Metrics', [
    'Prometheus metrics are served at `GET /metrics` on the JSON-RPC port; a members-only node asks for its [read key](../SECURITY.md#the-read-key). Values are read at every scrape; counters reset when the process restarts.',
    table(['Name', 'Kind', 'Meaning'], rows),
    "The Prometheus client's process metrics (CPU, memory, event loop, garbage collection) are also exported, under their standard names, such as `process_cpu_seconds_total`. Nodes that share a process each report the whole process. The event loop's lag covers the time since that process's last scrape, and is NaN at the first.",
  ]);
}
