import { formatMask, replaceSecrets } from '../secrets/replace-secrets.ts';
import type { Problem } from '../settings/problem.ts';
import { REPLACEMENT_CHARACTER } from '../settings/text.ts';
import type { DefinitionFile } from './definitions.ts';
import { problemAt } from './file-problems.ts';

/** Characters that make a model read other text than the person who reviews the file: overrides and tag characters. */
const HIDDEN_TEXT = /[\u202D\u202E]|(?<![\u{1F3F4}\u{E0020}-\u{E007E}])[\u{E0000}-\u{E007F}]|[\u{E0000}-\u{E007F}]{8}/u;
/** Control characters other than tabs, line ends and form feeds, and halves of surrogate pairs. */
const NOT_TEXT = /[^\P{Cc}\t\n\f]|\p{Cs}/u;

const LINE_CHECKS: readonly (readonly [isFound: (line: string) => boolean, text: string])[] = [
  [
    (line) => line.includes(REPLACEMENT_CHARACTER) || NOT_TEXT.test(line),
    'has control characters, or bytes that are neither UTF-8 nor UTF-16 with a byte order mark: save the file as plain text in UTF-8',
  ],
  [(line) => HIDDEN_TEXT.test(line), 'has invisible characters that hide or reorder text: retype the line'],
  [(line) => /^(?:<{7}|>{7}) \S/.test(line), 'has the marker of a merge conflict: resolve the conflict'],
];

/** Returns the problems that any file of a set can have, whatever its format. */
export function checkText({ name, text }: DefinitionFile): Problem[] {
  const lines = text.split('\n');
  return LINE_CHECKS.flatMap(([isFound, problem]) => {
    const at = lines.findIndex(isFound);
    return at === -1 ? [] : [problemAt(name, at + 1, problem)];
  });
}

/** Every node stores a set, and models read it. */
export function findSecrets({ name, text }: DefinitionFile): Problem[] {
  const kinds = new Set<string>();
  const masked = replaceSecrets(text, (kind) => {
    kinds.add(kind);
    return formatMask(kind);
  }).split('\n');
  const lines = text.split('\n');
  return [...kinds].flatMap((kind) => {
    const at = masked.findIndex((line, i) => line !== lines[i] && line.includes(formatMask(kind)));
    const problem = `seems to contain ${kind}, which every node would store: remove it, or write a placeholder such as <TOKEN>`;
    return at === -1 ? [] : [problemAt(name, at + 1, problem)];
  });
}
