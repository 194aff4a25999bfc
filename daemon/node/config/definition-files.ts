import { closeSync, constants, existsSync, fstatSync, openSync, readdirSync, readSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Concern } from '#protocols/api/operator.ts';
import { DEFINITION_LIMITS, type DefinitionFile, type Definitions } from '#protocols/definitions/definitions.ts';
import { findFileNameProblem, isIgnoredName, isMarkdownName } from '#protocols/definitions/file-names.ts';
import { invalidDefinitionsError, type Parsed, problemAt } from '#protocols/definitions/file-problems.ts';
import { listFrontMatterKeys } from '#protocols/definitions/front-matter.ts';
import { getGeneralName } from '#protocols/definitions/general-file.ts';
import { FrontMatterSchema } from '#protocols/definitions/general-schema.ts';
import {
  checkFileCount,
  FILE_TOO_LARGE,
  NO_DEFINITIONS,
  parseDefinitions,
} from '#protocols/definitions/parse-definitions.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { findGeneralKind } from '#protocols/generals.ts';
import { editDistance } from '#protocols/settings/nearest.ts';
import { formatProblem, type Problem } from '#protocols/settings/problem.ts';
import { decodeText } from '#protocols/settings/text.ts';
import { warning } from './concerns.ts';
import type { Settings } from './config.ts';

export interface LoadedDefinitions {
  /** Sorted by name. */
  readonly files: readonly DefinitionFile[];
  readonly definitions: Definitions;
}

/**
 * Reads a directory for `mindmesh apply`. An entry that is not understood is a problem: skipping it would remove a
 * general from the mesh.
 * @throws MeshError `definitions-invalid` with every problem, `file-unusable`
 */
export function readDefinitions(dir: string): LoadedDefinitions {
  const names = listNames(dir);
  const excess = checkFileCount(names.length);
  if (excess.length > 0) throw invalidDefinitionsError(dir, excess);
  return parseFiles(
    dir,
    names.map((name) => readEntry(dir, name)),
  );
}

interface LocalDefinitions extends LoadedDefinitions {
  /** A warning for each file with the name of a built-in general that is ignored as a note. */
  readonly concerns: readonly Concern[];
}

const LOCAL_FILE_FIX = 'Correct the file, or start its name with _ if it only has notes.';

/** Keys that show that a file is meant as a general. Notes have names, titles and descriptions too. */
const GENERAL_KEYS = [
  ...Object.keys(FrontMatterSchema.omit({ name: true, title: true, description: true }).shape),
  'paths',
  'events',
];

/**
 * Reads the Markdown generals of `node.generalsDir`, which also holds directories with manifests, and notes.
 * @throws MeshError `definitions-invalid`, because a check would pass without an ignored reviewer (W12), `file-unusable`
 */
export function readLocalDefinitions(dir: string | undefined): LocalDefinitions {
  if (dir === undefined) return { files: [], definitions: NO_DEFINITIONS, concerns: [] };
  const concerns: Concern[] = [];
  const mistakes: Problem[] = [];
  const ignore = (name: string, problem: Problem) => {
    if (isMeantAsGeneral(join(dir, name))) mistakes.push(withPath(dir, problem));
    else concerns.push(warning(`${join(dir, name)} is ignored: ${formatProblem(problem)}`, LOCAL_FILE_FIX));
  };
  let files: DefinitionFile[] = [];
  for (const name of listNames(dir).filter((each) => isLocalGeneral(dir, each))) {
    const { value, problems: [problem] = [] } = readEntry(dir, name);
    if (problem !== undefined) ignore(name, problem);
    if (value !== undefined) files.push(value);
  }
  for (;;) {
    const { definitions, problems } = parseDefinitions(files);
    const [problem] = [...problems, ...checkTwins(dir, definitions)];
    if (problem === undefined && mistakes.length > 0) throw invalidDefinitionsError(dir, mistakes, LOCAL_FILE_FIX);
    if (problem === undefined) return { files, definitions, concerns };
    // A problem without a file is a limit of the whole set.
    const name = problem.source.from === 'file' ? problem.source.file : (files.at(-1)?.name ?? '');
    ignore(name, problem);
    files = files.filter((file) => file.name !== name);
  }
}

/** Returns the warnings of `readLocalDefinitions`, if the roles of a node read the directory. */
export function findInvalidFileConcerns({
  generalsDir: dir,
  roles,
}: Pick<Settings['node'], 'generalsDir' | 'roles'>): readonly Concern[] {
  const isRead = dir !== undefined && roles.some((role) => role !== 'aggregator') && isDirectory(dir);
  return isRead ? readLocalDefinitions(dir).concerns : [];
}

export function isDirectory(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

/** A file may extend a built-in general that also has a directory, but it may not define a general a second time. */
function checkTwins(dir: string, { generals }: Definitions): Problem[] {
  return generals
    .filter(({ manifest }) => existsSync(join(dir, manifest.name, 'manifest.json')))
    .map(({ file, manifest }) =>
      problemAt(file, 1, `the directory ${manifest.name} defines the same general: remove one of them`),
    );
}

/** Returns a warning for each file of `node.generalsDir` that may be meant as a definition, but is not read. */
export function findSkippedFileConcerns(dir: string): Concern[] {
  const warn = (name: string, reason: string, fix: string): Concern[] => [
    warning(`${join(dir, name)} is ignored: ${reason}`, fix),
  ];
  return listNames(dir).flatMap((name) => {
    if (/^routes\.ya?ml$/.test(name))
      return warn(name, 'only `mindmesh apply` reads it', 'Apply it, or move the routes to mindmesh.yaml.');
    if (!isMarkdownName(name) || isLocalGeneral(dir, name)) return [];
    const fix = 'Add `when` to define a general, or start the file name with _.';
    return warn(name, 'it does not start with front matter that has `when`', fix);
  });
}

/** @throws MeshError `definitions-invalid` with every problem */
export function readGeneralFile(path: string): LoadedDefinitions {
  return parseFiles(dirname(path), [readEntry(dirname(path), basename(path))]);
}

function isLocalGeneral(dir: string, name: string): boolean {
  if (!isMarkdownName(name)) return false;
  return findGeneralKind(getGeneralName(name)) !== undefined || isMeantAsGeneral(join(dir, name));
}

/** A file that cannot be read may be a general, and so may one in UTF-16 without a byte order mark. */
function isMeantAsGeneral(path: string): boolean {
  try {
    const keys = listFrontMatterKeys(decodeText(readStart(path)).replaceAll('\0', ''));
    return keys.some(
      (key) => editDistance(key, 'when') <= 1 || GENERAL_KEYS.some((each) => each.toLowerCase() === key),
    );
  } catch {
    return true;
  }
}

function listNames(dir: string): string[] {
  try {
    return readdirSync(dir)
      .filter((name) => !isIgnoredName(name))
      .sort();
  } catch (error) {
    const isFile = (error as NodeJS.ErrnoException).code === 'ENOTDIR';
    const problem = isFile ? 'it is not a directory' : errorMessage(error);
    const fix = 'Name the directory that holds all your NAME.md files, and check its permissions.';
    throw new MeshError('file-unusable', { file: dir, problem }, { cause: error, fix });
  }
}

function parseFiles(dir: string, entries: readonly Parsed<DefinitionFile>[]): LoadedDefinitions {
  const files = entries.flatMap(({ value }) => value ?? []);
  const parsed = parseDefinitions(files);
  const problems = [...entries.flatMap((entry) => entry.problems ?? []), ...parsed.problems];
  if (problems.length === 0) return { files, definitions: parsed.definitions };
  const located = problems.map((problem) => withPath(dir, problem));
  throw invalidDefinitionsError(dir, located);
}

/** Editors and CI systems link a path to its line. */
function withPath(dir: string, { source, ...problem }: Problem): Problem {
  return { ...problem, source: source.from === 'file' ? { ...source, file: join(dir, source.file) } : source };
}

const DIRECTORY_PROBLEM =
  'is a directory, and only the files at the top are read: write each general as NAME.md, move a general with a manifest to node.generalsDir, or start the name with _';

/** Follows symbolic links, because each file of a mounted ConfigMap is one. */
function readEntry(dir: string, name: string): Parsed<DefinitionFile> {
  const refuse = (text: string) => ({ problems: [problemAt(name, 1, text)] });
  const path = join(dir, name);
  try {
    const problem = statSync(path).isDirectory() ? DIRECTORY_PROBLEM : findFileNameProblem(name);
    if (problem !== undefined) return refuse(problem);
    const bytes = readStart(path);
    return bytes.length > MAX_READ_BYTES ? refuse(FILE_TOO_LARGE) : { value: { name, text: decodeText(bytes) } };
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    return refuse(
      isMissing ? 'does not exist, or is a broken link: check the path' : `cannot be read: ${errorMessage(error)}`,
    );
  }
}

/** The limit counts UTF-8, and UTF-16 takes up to twice as many bytes, plus its byte order mark. */
const MAX_READ_BYTES = 2 * DEFINITION_LIMITS.fileBytes + 2;

/** Returns at most one byte more than the limit. */
function readStart(path: string): Uint8Array {
  // Opening a FIFO would otherwise wait for a writer.
  const descriptor = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    if (!fstatSync(descriptor).isFile()) throw new Error('it is not a regular file');
    const buffer = new Uint8Array(MAX_READ_BYTES + 1);
    let length = 0;
    for (let read = -1; read !== 0 && length < buffer.length; length += read) {
      read = readSync(descriptor, buffer, length, buffer.length - length, null);
    }
    return buffer.subarray(0, length);
  } finally {
    closeSync(descriptor);
  }
}
