import { syncBuiltinESMExports } from 'node:module';
import v8 from 'node:v8';
import { onTestFinished, vi } from 'vitest';

/** For `beforeEach`. Studies tune V8, which would slow the later test files of this process. */
export function keepEngineFlags(): void {
  const setFlags = vi.spyOn(v8, 'setFlagsFromString').mockReturnValue();
  syncBuiltinESMExports();

  onTestFinished(() => {
    setFlags.mockRestore();
    syncBuiltinESMExports();
  });
}
