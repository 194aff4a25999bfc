import { Buffer } from 'node:buffer';
import type { Problem } from '../settings/problem.ts';
import { formatSize } from '../settings/size.ts';
import { normalizeText } from '../settings/text.ts';
import { checkText, findSecrets } from './check-text.ts';
import { DEFINITION_LIMITS, type DefinitionFile, type Definitions, getCommand, ROUTES_FILE } from './definitions.ts';
import { findFileNameProblem } from './file-names.ts';
import { type Parsed, problemAt } from './file-problems.ts';
import { getGeneralName, parseGeneralFile } from './general-file.ts';
import { parseRoutesFile } from './routes-file.ts';

export interface ParsedDefinitions {
  /** Empty if there is a problem: no part of an invalid set counts. */
  readonly definitions: Definitions;
  readonly problems: readonly Problem[];
}

export const NO_DEFINITIONS: Definitions = { generals: [], extensions: [], routes: [] };

export const FILE_TOO_LARGE = `is larger than ${formatSize(DEFINITION_LIMITS.fileBytes)}: shorten it`;

/**
 * Parses a set, and enforces what a set may not contain. Every node runs this on the files as written, so the result
 * depends on nothing else, not even on their order. Never throws.
 */
export function parseDefinitions(files: readonly DefinitionFile[]): ParsedDefinitions {
  const excess = checkSetSize(files);
  if (excess.length > 0) return { definitions: NO_DEFINITIONS, problems: excess };
  const sorted = files.toSorted((a, b) => (a.name < b.name ? -1 : Number(a.name > b.name)));
  const parsed = sorted.map((file, at) => parseFile(file, sorted.slice(0, at)));
  const problems = parsed.flatMap((each) => each.problems ?? []);
  if (problems.length > 0) return { definitions: NO_DEFINITIONS, problems };
  const parts = parsed.flatMap(({ value }) => value ?? []);
  const definitions = {
    generals: parts.flatMap(({ generals = [] }) => generals),
    extensions: parts.flatMap(({ extensions = [] }) => extensions),
    routes: parts.flatMap(({ routes = [] }) => routes),
    paused: parts.find(({ paused }) => paused !== undefined)?.paused,
    reviews: parts.find(({ reviews }) => reviews !== undefined)?.reviews,
  };
  const shared = findSharedCommands(definitions);
  return { definitions: shared.length > 0 ? NO_DEFINITIONS : definitions, problems: shared };
}

function findSharedCommands({ generals }: Definitions): Problem[] {
  return generals.flatMap((general, at) => {
    const command = getCommand(general);
    const twin = command && generals.slice(0, at).find((each) => getCommand(each) === command);
    return twin ? problemAt(general.file, 1, `when.command: ${twin.file} also has ${command}: use another name`) : [];
  });
}

export function checkFileCount(count: number): Problem[] {
  const text = `there are ${count} files, and the limit is ${DEFINITION_LIMITS.files}: combine or remove generals`;
  return count > DEFINITION_LIMITS.files ? [{ source: { from: 'default' }, text }] : [];
}

function checkSetSize(files: readonly DefinitionFile[]): Problem[] {
  const sizes = files.map(({ text }) => Buffer.byteLength(text)).filter((size) => size <= DEFINITION_LIMITS.fileBytes);
  const bytes = sizes.reduce((total, size) => total + size, 0);
  const text = `the files have ${Math.ceil(bytes / 1024)}KiB together, and the limit is ${formatSize(DEFINITION_LIMITS.setBytes)}: shorten or remove some`;
  return bytes > DEFINITION_LIMITS.setBytes ? [{ source: { from: 'default' }, text }] : checkFileCount(files.length);
}

function parseFile(written: DefinitionFile, earlier: readonly DefinitionFile[]): Parsed<Partial<Definitions>> {
  const { name } = written;
  const refusal =
    findFileNameProblem(name) ??
    findDuplicate(name, earlier) ??
    (Buffer.byteLength(written.text) > DEFINITION_LIMITS.fileBytes ? FILE_TOO_LARGE : undefined);
  if (refusal !== undefined) return { problems: [problemAt(name, 1, refusal)] };
  const file = { name, text: normalizeText(written.text) };
  const damage = checkText(file);
  if (damage.length > 0) return { problems: damage };
  const secrets = findSecrets(file);
  const parsed = parseContent(file);
  return secrets.length === 0 ? parsed : { problems: [...secrets, ...(parsed.problems ?? [])] };
}

function findDuplicate(file: string, earlier: readonly DefinitionFile[]): string | undefined {
  const twin = earlier.find(({ name }) => getGeneralName(name) === getGeneralName(file));
  return twin && `is for the same general as ${twin.name}: combine the two files`;
}

function parseContent(file: DefinitionFile): Parsed<Partial<Definitions>> {
  if (file.name === ROUTES_FILE) return parseRoutesFile(file);
  const { value, problems } = parseGeneralFile(file);
  if (value === undefined) return { problems };
  return { value: 'manifest' in value ? { generals: [value] } : { extensions: [value] } };
}
