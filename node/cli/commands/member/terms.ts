/** The public terms that an applicant holds, as text. */

import { existsSync } from 'node:fs';
import { localeOf } from '../../../chain/protocol/locale.ts';
import { describePolicy } from '../../../daemon/api/policy-json.ts';
import { policyChangeLines, policyTextFields } from '../../../daemon/rpc/policy-text.ts';
import { PublicTerms } from '../../../daemon/setup/admission/messages.ts';
import { policyOfTerms } from '../../../daemon/setup/admission/terms.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { readJsonFile } from '../../../inputs/config/json-file.ts';
import { moneyText } from '../../../outputs/reports/format.ts';
import { fieldLines } from '../../../outputs/reports/terminal/table.ts';
import { calendarText } from '../../../platform/time/local-time.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { printResult } from '../../output.ts';

export const readTerms = (path: string): PublicTerms => readJsonFile(path, PublicTerms);

const EXPLANATION = [
  '"tariff" is what you pay, and "feed-in" what you get, for energy that is not shared within the community.',
  'Shared energy is priced between the two. The network fee applies to trades between neighbourhoods.',
];

export function termsLines({
  name,
  stepNominalMs,
  defaults,
  scheduled = [],
  ...terms
}: PublicTerms): string[] {
  const current = policyOfTerms(terms.policy);
  let before = current;
  const changes = scheduled.flatMap(({ fromMs, policy: json }) => {
    const policy = policyOfTerms(json);
    const lines = policyChangeLines(describePolicy(before), describePolicy(policy));
    before = policy;
    if (lines.length === 0) return [];
    return [`From ${calendarText(fromMs, localeOf(policy).timeZone)}:`, ...lines.map((line) => `  ${line}`)];
  });
  return [
    ...fieldLines([
      ['community', name],
      ['metering interval', `${stepNominalMs / 60_000} minutes`],
      ['usual credit limit', `${moneyText(defaults.creditLimitNanoEur)} ${localeOf(current).currency}`],
      ...policyTextFields(describePolicy(current)),
    ]),
    ...changes,
    ...EXPLANATION,
  ];
}

export function printTerms(dataDir: string, json: boolean): void {
  const path = dataFolder(dataDir).terms;
  const current = `wattmesh regulator policy --data-dir ${shellWord(dataDir)}`;
  if (!existsSync(path)) {
    throw usageError(
      `${dataDir} holds no application to a members-only community`,
      `check --data-dir; a running node shows its terms with: ${current}`,
    );
  }
  const terms = readTerms(path);
  printResult(json, terms, () => [
    ...termsLines(terms),
    `These are the terms of the day you ran "init". Once admitted, see the current ones with: ${current}`,
  ]);
}
