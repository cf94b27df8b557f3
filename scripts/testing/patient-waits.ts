/** `vi.waitFor` has no setting for its timeout of one second, so it gets that of `expect.poll` here. */
import { vi } from 'vitest';

const TIMEOUT_MS = Number(process.env.WATTMESH_TEST_WAIT_MS);
const { waitFor } = vi;

vi.waitFor = (check, options) =>
  waitFor(check, typeof options === 'number' ? options : { timeout: TIMEOUT_MS, ...options });
