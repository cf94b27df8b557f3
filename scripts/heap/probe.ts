/** Preloaded into the nodes' process. On SIGUSR2, it collects all garbage and writes the live bytes to a file. */
import { renameSync, writeFileSync } from 'node:fs';

const path = process.env.HEAP_PROBE_FILE!;

process.on('SIGUSR2', () => {
  // The second collection completes the release of the buffers that the first found dead.
  gc!();
  gc!();

  const { heapUsed, arrayBuffers } = process.memoryUsage();
  writeFileSync(`${path}.part`, String(heapUsed + arrayBuffers));
  renameSync(`${path}.part`, path);
});
