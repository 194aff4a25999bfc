// Masks the values of key files and Kubernetes Secrets. Every line keeps its number.
import { KEY_MASK } from '#protocols/secrets/replace-secrets.ts';
import { parseHunkHeader, splitHunks } from '../diff/lines.ts';
import { hasBareKeys, isKeyFile, isScriptFile, mayBeManifest } from './key-files.ts';
import { type ReplaceValue, replaceBareKey, replaceValues } from './key-values.ts';
import { declaresKind, findSecretData } from './secret-manifests.ts';

const toMask: ReplaceValue = () => KEY_MASK;

/** Whether `maskKeys` may change a file with this path. */
export function mayHoldKeys(path: string): boolean {
  return isKeyFile(path) || mayBeManifest(path);
}

/** Masks the values of a whole file. The text of a file without keys is returned as it is. */
export function maskKeys(path: string, text: string): string {
  return replaceInFile(path, text, toMask);
}

/**
 * Masks the values in a patch.
 * @param versions the whole files. Without them, data that may belong to a Secret is masked too.
 */
export function maskKeysInPatch(path: string, patch: string, versions?: { before: string; after: string }): string {
  if (!mayHoldKeys(path)) return patch;
  const [before, after] = [versions?.before, versions?.after].map((text) => text && maskKeys(path, text).split('\n'));
  const hunks = splitHunks(patch).map((hunk) => {
    const [first = '', ...rows] = hunk.split('\n');
    const { oldStart = 1, newStart = 1, heading = '' } = parseHunkHeader(first) ?? {};
    // Git's heading is an earlier line of the file: the key that encloses the hunk, or any line of a key file.
    const maskPart = (otherSign: string) => {
      const side = rows.filter((row) => !row.startsWith(otherSign) && !row.startsWith('\\'));
      return replaceInLines(path, [heading.trimStart(), ...side.map((row) => row.slice(1))], toMask, true);
    };
    const [[maskedHeading, ...oldPart], [, ...newPart]] = [maskPart('+'), maskPart('-')];
    const oldLines = (before ? before.slice(Math.max(0, oldStart - 1)) : oldPart).values();
    const newLines = (after ? after.slice(Math.max(0, newStart - 1)) : newPart).values();
    const masked = rows.map((row) => {
      if (row.startsWith('\\')) return row;
      const sign = row.charAt(0);
      const [old, current] = [sign === '+' ? undefined : oldLines.next(), sign === '-' ? undefined : newLines.next()];
      // An unchanged line is masked if either version masks it.
      return sign + ([current?.value, old?.value].find((line) => line?.includes(KEY_MASK)) ?? row.slice(1));
    });
    return [first.slice(0, first.length - heading.trimStart().length) + maskedHeading, ...masked].join('\n');
  });
  return hunks.join('\n') + (patch.endsWith('\n') ? '\n' : '');
}

/** Returns the values that `maskKeys` masks, with the passwords inside them and the decoded data of a Secret. */
export function listKeyValues(path: string, text: string): string[] {
  const values = new Set<string>();
  replaceInFile(path, text, (value) => {
    const password = hasBareKeys(path) ? /[^:\s]+$/.exec(value.slice(-200))?.[0] : undefined;
    const inUrl = /:\/\/[^\s:/@]*:([^\s@]+)@/.exec(value)?.[1];
    const decoded = mayBeManifest(path) ? Buffer.from(value, 'base64').toString() : '';
    for (const each of [value, password, inUrl, /^[ -~\n]+$/.test(decoded) && decoded]) if (each) values.add(each);
    return value;
  });
  return [...values];
}

function replaceInFile(path: string, text: string, replace: ReplaceValue): string {
  const isAffected = isKeyFile(path) || (mayBeManifest(path) && text.includes('Secret'));
  return isAffected ? replaceInLines(path, text.split('\n'), replace, false).join('\n') : text;
}

function replaceInLines(path: string, lines: readonly string[], replace: ReplaceValue, isPart: boolean): string[] {
  // A manifest is often called `secret.yaml`, and only the data of a Secret is secret.
  if (isKeyFile(path) && !(mayBeManifest(path) && declaresKind(lines.join('\n')))) {
    const isScript = isScriptFile(path) || (!isPart && lines[0]?.startsWith('#!') === true);
    if (hasBareKeys(path) && !isScript) return lines.map((line) => replaceBareKey(line, replace));
    // The name that an indented line belongs to may be outside a part.
    return replaceValues(lines, {
      replace,
      isScript,
      isInSecret: (line) => isPart && !isScript && /^[\s-]/.test(line),
    });
  }
  const data = findSecretData(lines, isPart);
  const replaceData = (line: string) => replaceValues([line], { replace, isInSecret: () => true }).join();
  return lines.map((line, index) => (data.has(index) ? replaceData(line) : line));
}
