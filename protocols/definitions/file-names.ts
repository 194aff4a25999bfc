import { GENERAL_NAME } from '../manifest.ts';
import { isBorrowedName } from '../orgs/lent-work.ts';
import { isReservedName } from '../reserved-names.ts';
import { ROUTES_FILE } from './definitions.ts';

const EXTENSION = '.md';

/** Files that repositories have for people and other tools. */
const REPOSITORY_FILE =
  /^(?:AGENTS|CHANGELOG|CLAUDE|CODE_OF_CONDUCT|CODEOWNERS|CONTRIBUTING|LICEN[CS]E|Makefile|NOTICE|OWNERS|SECURITY)(?:\.md|\.txt)?$/;

/** Whether an entry of a directory is hidden, a draft, an editor's backup or documentation. */
export function isIgnoredName(name: string): boolean {
  return /^[._#]|~$|^readme(?:\.|$)/i.test(name) || REPOSITORY_FILE.test(name);
}

export function isMarkdownName(name: string): boolean {
  return /\.(?:md|markdown)$/i.test(name);
}

/** Returns the name of a file without `.md`. */
export function getStem(file: string): string {
  return file.slice(0, -EXTENSION.length);
}

/** Returns a problem unless a set may have a file of this name. */
export function findFileNameProblem(file: string): string | undefined {
  if (file === ROUTES_FILE) return undefined;
  if (/^routes?\.ya?ml$/i.test(file)) return `is not read under this name: rename it to ${ROUTES_FILE}`;
  if (!isMarkdownName(file)) {
    return `is neither NAME.md nor ${ROUTES_FILE}, and definitions contain no code, templates or manifests: move it elsewhere, or start its name with _`;
  }
  if (file.endsWith(EXTENSION) && GENERAL_NAME.test(getStem(file))) return findGeneralNameProblem(getStem(file));
  const words = file
    .replace(/\.\w+$/, '')
    .normalize('NFKD')
    .replaceAll(/\p{M}/gu, '')
    .toLowerCase()
    .match(/[a-z0-9]+/g);
  const suggestion = words?.join('-') ?? '';
  const fix = GENERAL_NAME.test(suggestion) ? `rename it to ${suggestion}${EXTENSION}` : 'rename it';
  return `is not a valid file name for a general (at most 63 lowercase letters, digits and -, then .md): ${fix}`;
}

export function findGeneralNameProblem(name: string): string | undefined {
  // A general's check run has its name.
  if (isReservedName(name) || name === 'mindmesh') return `mindmesh itself uses the name ${name}: choose another name`;
  return isBorrowedName(name)
    ? 'a name with -at- stands for the general of a partner, which only mindmesh.yaml may use: choose another name'
    : undefined;
}
