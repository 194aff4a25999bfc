import { parseSettings, type SettingsDocument } from '#protocols/settings/document.ts';
import { formatPath } from '#protocols/settings/issues.ts';
import { getAtPath, setAtPath } from '#protocols/settings/tree.ts';
import { SettingsSchema } from './config.ts';
import { listSettableKeys } from './keys.ts';

/** @param file the name shown in error messages */
export function parseConfig(content: string, file: string): SettingsDocument {
  return parseSettings(content, file, SettingsSchema);
}

/** Keeps only the known keys below a path, for a file that mostly belongs to other programs. */
export function restrictDocument(document: SettingsDocument, path: readonly string[]): SettingsDocument {
  const keys = listSettableKeys()
    .map(({ key }) => key.split('.'))
    .filter((key) => path.every((name, i) => key[i] === name) && document.has(key));
  const value: Record<string, unknown> = {};
  for (const key of keys) setAtPath(value, key, getAtPath(document.value, key));
  const prefix = formatPath(path);
  const problems = document.problems.filter(({ key }) => key === undefined || key.startsWith(prefix));
  return { ...document, value, problems, has: (each) => getAtPath(value, each) !== undefined };
}
