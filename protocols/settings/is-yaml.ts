import { parseAllDocuments } from 'yaml';

/** Whether every document of a text is valid YAML. */
export function isYaml(text: string): boolean {
  return parseAllDocuments(text).every(({ errors }) => errors.length === 0);
}
