/** YAML output for the generated deployment files. */
import { stringify } from 'yaml';

export type Yaml = string | number | boolean | null | readonly Yaml[] | { readonly [key: string]: Yaml };

/** Quotes strings such as `no` and `22:22`, which YAML 1.1 parsers would read as other types. */
export function yamlText(value: Yaml): string {
  return stringify(value, { compat: 'yaml-1.1', lineWidth: 0, aliasDuplicateObjects: false });
}
