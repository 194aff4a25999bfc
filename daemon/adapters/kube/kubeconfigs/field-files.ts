import { readFileSync } from 'node:fs';
import { errorMessage } from '#protocols/errors.ts';
import { type Cluster, fieldError, resolveEntryPath, type User } from './entries.ts';
import type { Entry } from './files.ts';

/** Returns the current content of a field. */
export type ReadField = () => string;

/**
 * Reads the file again at each call, because tokens and certificates are renewed in place. While the file is missing or
 * empty during such a renewal, its last content applies.
 * @throws MeshError `cluster-unknown` if the file cannot be read at first
 */
export function followFile(entry: Entry, field: string, path: string): ReadField {
  const read = () => readFileSync(resolveEntryPath(entry, path), 'utf8').trim();
  let content: string;
  try {
    content = read();
  } catch (error) {
    throw fieldError(entry, field, `cannot be read (${errorMessage(error)})`);
  }
  if (content === '') throw fieldError(entry, field, 'names an empty file');
  return () => {
    try {
      content = read() || content;
    } catch {
      // The server reports it if the last content is no longer valid.
    }
    return content;
  };
}

type PemField = 'certificate-authority' | 'client-certificate' | 'client-key';
type PemFields = Pick<Cluster | User, 'entry'> & Partial<Record<PemField | `${PemField}-data`, string>>;

/** Follows the PEM of `FIELD-data`, or else of the file in `FIELD`. Returns undefined if neither is set. */
export function followPem(fields: PemFields, field: PemField): ReadField | undefined {
  const [data, path] = [fields[`${field}-data`], fields[field]];
  let read: ReadField;
  if (data !== undefined) {
    const pem = Buffer.from(data, 'base64').toString();
    read = () => pem;
  } else if (path !== undefined) read = followFile(fields.entry, field, path);
  else return undefined;
  if (read().includes('-----BEGIN ')) return read;
  throw data === undefined
    ? fieldError(fields.entry, field, 'is not a PEM file')
    : fieldError(fields.entry, `${field}-data`, 'is not PEM in base64');
}
