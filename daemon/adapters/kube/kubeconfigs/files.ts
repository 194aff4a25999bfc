import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { asList, asObject, isObject, type JsonObject } from '#lib/json.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { decodeText, NUL_PROBLEM } from '#protocols/settings/text.ts';

export type EntryKind = 'context' | 'cluster' | 'user';

/** A named item of a kubeconfig. Its fields are checked only if it is used. */
export interface Entry {
  readonly kind: EntryKind;
  readonly name: string;
  /** The absolute path of its kubeconfig. */
  readonly file: string;
  readonly fields: unknown;
}

export interface Kubeconfig {
  readonly currentContext: string | undefined;
  /** In the order of their files, so the first of a name applies. */
  readonly entries: readonly Entry[];
}

const KINDS: readonly EntryKind[] = ['context', 'cluster', 'user'];

/**
 * Merges files as kubectl does: missing and empty ones are skipped, and the first one that sets a value wins.
 * @throws MeshError `cluster-unknown`
 */
export function readKubeconfig(paths: readonly string[]): Kubeconfig {
  const files = paths.map((path) => ({ file: resolve(path), content: readDocument(path) }));
  const current = files.map(({ content }) => content['current-context']).find(Boolean);
  return {
    currentContext: current === undefined ? undefined : String(current),
    entries: files.flatMap(({ file, content }) => KINDS.flatMap((kind) => listEntries(content, kind, file))),
  };
}

export function findEntry({ entries }: Kubeconfig, kind: EntryKind, name: string | undefined): Entry | undefined {
  return entries.find((entry) => entry.kind === kind && entry.name === name);
}

function listEntries(content: JsonObject, kind: EntryKind, file: string): Entry[] {
  return asList(content[`${kind}s`])
    .map(asObject)
    .map((item) => ({ kind, name: String(item.name ?? ''), file, fields: item[kind] ?? {} }));
}

function readDocument(path: string): JsonObject {
  const invalid = (problem: string) =>
    new MeshError(
      'cluster-unknown',
      { problem: `the kubeconfig ${path} ${problem}` },
      { fix: 'Correct the file, or choose another one with KUBECONFIG.' },
    );
  let text: string;
  try {
    text = decodeText(readFileSync(path));
  } catch (error) {
    if (asObject(error).code === 'ENOENT') return {};
    throw invalid(`cannot be read (${errorMessage(error)})`);
  }
  if (text.includes('\0')) throw invalid(NUL_PROBLEM);
  // kubectl reads the first document alone, and takes the last value of a repeated key.
  const [document] = parseAllDocuments(text, { uniqueKeys: false, merge: true, logLevel: 'silent' });
  const [error] = document?.errors ?? [];
  // The parser's messages quote the file, which holds credentials.
  if (error !== undefined) throw invalid(`is not valid YAML at line ${error.linePos?.[0].line}`);
  let content: unknown;
  try {
    content = document?.toJS({ maxAliasCount: 10_000 }) ?? {};
  } catch {
    throw invalid('has a YAML alias that cannot be resolved');
  }
  if (!isObject(content)) throw invalid('is not a YAML mapping');
  return content;
}
