import { flatMapInTurns, yieldIfDue } from '#lib/turns.ts';
import { KEY_MASK } from '#protocols/secrets/replace-secrets.ts';
import { listKeyValues, maskKeys } from './mask-keys.ts';
import { listEncodings, MIN_CHARS } from './own-secrets.ts';
import { maskSecrets, type Redact } from './redact.ts';
import { createTextFinder } from './text-finder.ts';

export type KeyFile = readonly [path: string, text: string];

interface SourceFiles {
  readonly paths: readonly string[];
  read(paths: readonly string[]): Promise<ReadonlyMap<string, string>>;
}

const FILES_PER_READ = 500;

/**
 * Returns a function that masks the keys of these files in any text, such as the output of a command. A value that the
 * source also contains is no key: a model can read it there, and masking it would garble code.
 * @param source the files that a model may read, with key files masked. They are read once, and only if there are values.
 */
export async function createKeyMask(files: readonly KeyFile[], source?: SourceFiles): Promise<Redact> {
  const replacements = new Map(await flatMapInTurns(files, listReplacements));
  const candidates = new Set(replacements.keys().flatMap(listEncodings));
  const shown = source === undefined ? new Set<string>() : await findInSource(candidates, source);
  const keys = replacements.keys().filter((text) => !shown.has(text.trim()));
  const find = createTextFinder(new Set(keys.flatMap(listEncodings)).difference(shown));
  return (text) => {
    let [masked, copied] = ['', 0];
    for (const { at, found } of find(text)) {
      if (at < copied) continue;
      masked += text.slice(copied, at) + (replacements.get(found) ?? KEY_MASK);
      copied = at + found.length;
    }
    return masked + text.slice(copied);
  };
}

/** A value of fewer than six characters occurs in unrelated texts, so it is masked only as a part of its line. */
function listReplacements([path, text]: KeyFile): [text: string, masked: string][] {
  const values = listKeyValues(path, text);
  const short = values.filter((value) => value.trim().length < MIN_CHARS);
  const masked = maskKeys(path, text).split('\n');
  const replacements = values.map((value): [string, string] => [value, KEY_MASK]);
  for (const [index, line] of text.split('\n').entries())
    if (line !== masked[index] && short.some((value) => line.includes(value)))
      replacements.push([line.trim(), masked[index]?.trim() ?? KEY_MASK]);
  return replacements;
}

async function findInSource(candidates: ReadonlySet<string>, source: SourceFiles): Promise<Set<string>> {
  const find = createTextFinder(candidates);
  const shown = new Set<string>();
  for (let start = 0; start < source.paths.length && shown.size < candidates.size; start += FILES_PER_READ) {
    const texts = await source.read(source.paths.slice(start, start + FILES_PER_READ));
    for (const text of texts.values()) {
      await yieldIfDue();
      if (text.includes('\0') || find(text).every(({ found }) => shown.has(found))) continue;
      // A model does not see a secret that is recognised by its format.
      for (const { found } of find(maskSecrets(text))) shown.add(found);
    }
  }
  return shown;
}
