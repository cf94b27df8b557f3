import { parseAllDocuments } from 'yaml';

/** Parses every document of a YAML stream; throws the first syntax error. */
export function readYaml(text: string): unknown[] {
  return parseAllDocuments(text).map((document) => {
    for (const error of document.errors) throw error;
    return document.toJS();
  });
}
