import type { GitReader, GrepResult, LineChange, LineCommit } from '#roles/ports/code/git-reader.ts';
import { isKeyFile } from '#roles/text/secrets/key-files.ts';
import { splitAtMasks } from '#roles/text/secrets/redact.ts';
import { type FileRules, type LoadPaths, loadFileRules, showFiles } from './file-rules.ts';

type GitReads = Omit<GitReader, 'isGated'>;

/** The reader in the parts of an agent. None of its methods can be called. */
export type SealedGit = Readonly<Record<keyof GitReads, unknown>> & Pick<GitReader, 'isGated'>;

export interface GatedGit extends GitReads {
  readonly isGated: true;
}

type ReadFiles = (paths: readonly string[]) => Promise<ReadonlyMap<string, string>>;

/** Returns a reader for which excluded files do not exist and keys are masked. It serves one repository (T17). */
export function gateGit(sealed: SealedGit, reviewedPaths: LoadPaths): GatedGit {
  const git = sealed as GitReader;
  const loadRules = () => loadFileRules({ reviewedPaths });
  return {
    isGated: true,
    grep: async (query, signal) => {
      const rules = await loadRules();
      const found = await git.grep(query, signal);
      const { repository } = query;
      return gateMatches(found, rules, (paths) => git.readFiles({ repository, ref: found.sha, paths }, signal));
    },
    readFiles: async (query, signal) => {
      const rules = await loadRules();
      return showFiles(await git.readFiles({ ...query, paths: query.paths.filter(rules.isReadable) }, signal), rules);
    },
    lineHistory: async (query, signal) => {
      const rules = await loadRules();
      if (!rules.isReadable(query.path)) return { items: [], cut: false };
      const { items, cut } = await git.lineHistory(query, signal);
      return { items: items.map((commit) => gateCommit(commit, rules)), cut };
    },
  };
}

/** Drops the matches in excluded files, and those that depend on a key: a model could guess it character by character. */
export async function gateMatches(found: GrepResult, rules: FileRules, readFiles: ReadFiles): Promise<GrepResult> {
  const byPath = [...Map.groupBy(found.items, ({ path }) => path)].filter(([path]) => rules.isReadable(path));
  const masking = byPath.map(([path]) => path).filter(rules.mayMask);
  const texts = new Map([...(masking.length > 0 ? await readFiles(masking) : []), ...(found.decoded ?? [])]);
  const matches = byPath.flatMap(([path, inFile]) => {
    const text = texts.get(path);
    if (text === undefined && isKeyFile(path) && rules.mayMask(path)) return [];
    const shown = text && rules.show(path, text);
    const [lines, masked] = shown === text ? [] : [text?.split('\n'), shown?.split('\n')];
    return inFile.map((match) => {
      const line = masked?.[match.line - 1];
      if (line === undefined || line === lines?.[match.line - 1]) return { match, isMasked: false };
      return { match: { ...match, text: line.replace(/\r$/, '') }, isMasked: true };
    });
  });
  const doubtful = matches.filter(({ isMasked }) => isMasked);
  const indexes =
    doubtful.length > 0 ? await found.matchParts(doubtful.map(({ match }) => splitAtMasks(match.text))) : [];
  const visible = new Set(indexes.map((index) => doubtful[index]));
  const items = matches.filter((each) => !each.isMasked || visible.has(each)).map(({ match }) => match);
  return { ...found, items, ...(found.decoded && { decoded: showFiles(found.decoded, rules) }) };
}

/** Both versions of a moved file obey the rules of both paths. */
export function gateCommit(commit: LineCommit, rules: FileRules): LineCommit {
  if (commit.change === undefined) return commit;
  const { before, after, rows } = commit.change;
  const paths = [...new Set([after.path, before?.path ?? after.path])];
  const show = ({ path, text }: LineChange['after']) => ({
    path,
    text: paths.every(rules.isReadable) ? paths.reduce((shown, each) => rules.show(each, shown), text) : '',
  });
  return { ...commit, change: { before: before && show(before), after: show(after), rows } };
}
