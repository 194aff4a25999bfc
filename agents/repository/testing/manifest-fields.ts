import { asObject, parseJson } from '#lib/json.ts';

/**
 * Returns the fields of a JSON manifest, or none if the text is not a JSON object: repositories may hold anything under
 * such a name.
 */
export function parseManifestFields(text: string | undefined): Readonly<Record<string, unknown>> {
  return asObject(parseJson(text ?? ''));
}
