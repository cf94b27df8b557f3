/** The settings and automations of docs/guides/home-assistant.md, read from the page. */
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';

const guide = readFileSync(new URL('../../../../../docs/guides/home-assistant.md', import.meta.url), 'utf8');
const blocks = (language: string): string[] =>
  [...guide.matchAll(new RegExp(`\`\`\`${language}\n([^\`]*)`, 'g'))].map(([, text]) => text!);

export const [{ metering: GUIDE_METERING }, { household: GUIDE_HOUSEHOLD }] = blocks('json').map((text) =>
  JSON.parse(text),
);
export const [REPORT_AUTOMATION, SET_POINT_AUTOMATION] = blocks('yaml').map((text) => parse(text));
export const BLUEPRINT_INPUTS = SET_POINT_AUTOMATION.use_blueprint.input;

/** The blueprint as an automation, with the guide's inputs and any `changes` to them; undefined takes the default. */
export function loadBlueprint(changes: object = {}) {
  const path = new URL('../../../../../docs/examples/home-assistant-set-point.yaml', import.meta.url);
  const inputs = { ...BLUEPRINT_INPUTS, ...changes };
  const load = (resolve: (name: string) => unknown) =>
    parse(readFileSync(path, 'utf8'), { customTags: [{ tag: '!input', resolve }] });

  const declared = load((name) => name).blueprint.input;
  return load((name) => inputs[name] ?? declared[name].default);
}
export const FOLLOW_AUTOMATION = loadBlueprint();

/** By entity; an unavailable sensor is absent. */
type States = Record<string, number | undefined>;

function evaluateProduct(product: string, nowMs: number, states: States): number {
  const [first, ...rest] = product.split(/ (?=[*/] )/);
  const value =
    first === 'now().timestamp()' ? nowMs / 1000 : states[/^states\('(.+)'\) \| float$/.exec(first!)![1]!]!;
  const apply = (x: number, term: string) =>
    term[0] === '*' ? x * Number(term.slice(2)) : x / Number(term.slice(2));
  return Math.trunc(rest.reduce(apply, value));
}

const REQUIRED = [...REPORT_AUTOMATION.conditions[0].matchAll(/has_value\('(.+?)'\)/g)].map(
  ([, name]) => name,
);

/** The payload of the charge report; null if its condition holds it back. */
export function renderReport(nowMs: number, states: States): string | null {
  if (REQUIRED.some((name) => states[name] === undefined)) return null;

  return (REPORT_AUTOMATION.actions[0].data.payload as string)
    .replace(/\{% if has_value\('(.+?)'\) %\}(.*?)\{% endif %\}/g, (_, name, text) =>
      states[name] === undefined ? '' : text,
    )
    .replace(/\{\{ \((.+?)\) \| int \}\}/g, (_, product) => String(evaluateProduct(product, nowMs, states)));
}
