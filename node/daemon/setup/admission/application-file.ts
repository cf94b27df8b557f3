/** Keeps the request id of `member register` for an applicant, which has no outbox yet. */

import { existsSync } from 'node:fs';
import * as z from 'zod';
import type { DataFolder } from '../../../inputs/config/data-folder.ts';
import { readJsonFile } from '../../../inputs/config/json-file.ts';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';

const Application = z.object({
  requestId: z.string(),
  answer: z.object({ id: z.string(), step: z.int(), registration: z.string() }),
  /** False: it was sent, and may or may not have arrived. */
  isAccepted: z.boolean(),
});
type Application = z.infer<typeof Application>;

export function findApplication(folder: DataFolder, requestId: string | undefined): Application | null {
  if (requestId === undefined || !existsSync(folder.application)) return null;

  const application = readJsonFile(folder.application, Application);
  return application.requestId === requestId ? application : null;
}

export function saveApplication(folder: DataFolder, application: Application): void {
  writeFileAtomic(folder.application, `${JSON.stringify(application)}\n`, { mode: 0o600 });
}
