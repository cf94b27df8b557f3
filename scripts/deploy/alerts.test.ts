/** What promtool cannot know about the alert rules. `.ci/run outputs` tests their behaviour. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { METRICS } from '../../node/platform/metrics/registry.ts';

const read = (path: string) => parse(readFileSync(new URL(path, import.meta.url), 'utf8'));
const rules = read('../../docs/examples/prometheus-alerts.yml').groups.flatMap((group) => group.rules);

it.each(rules)('$alert uses a metric and labels that exist', ({ expr, annotations }) => {
  const known = { ...METRICS, up: {}, process_start_time_seconds: {} };
  const names = expr.match(/\bup\b|(?:wattmesh|process)_\w+/g);
  expect(Object.keys(known)).toEqual(expect.arrayContaining(names));

  for (const [, label] of annotations.summary.matchAll(/\$labels\.(\w+)/g))
    expect(['instance', known[names[0]].label].flat()).toContain(label);
});

it('every alert has a promtool test', () => {
  const tested = read('alerts.test.yml').tests.flatMap((test) => test.alert_rule_test);
  expect(new Set(tested.map(({ alertname }) => alertname))).toEqual(new Set(rules.map(({ alert }) => alert)));
});
