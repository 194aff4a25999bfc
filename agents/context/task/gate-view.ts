import { type FileRules, showFiles } from '../gate/file-rules.ts';
import { gateChanges } from '../gate/gate-changes.ts';
import { gateCommit, gateMatches } from '../gate/gate-git.ts';
import type { FileView } from './file-view.ts';

/** Returns a working copy in which excluded files do not exist and keys are masked (T17). */
export function gateView(files: FileView, rules: FileRules): FileView {
  const readText = async (path: string) => {
    const file = await files.read(path);
    return file && 'text' in file ? file.text : undefined;
  };
  return {
    listPaths: async () => {
      const { items, cut } = await files.listPaths();
      return { items: items.filter(rules.isReadable), cut };
    },
    read: async (path) => {
      const file = rules.isReadable(path) ? await files.read(path) : undefined;
      return file && 'text' in file && !file.isLink ? { text: rules.show(path, file.text) } : file;
    },
    listChanges: async () => gateChanges(await files.listChanges(), rules, readText),
    grep: async (query) => {
      const found = await files.grep(query);
      const readFiles = async (paths: readonly string[]) => showFiles(await found.readFiles(paths), rules);
      return { ...(await gateMatches(found, rules, found.readFiles)), readFiles };
    },
    listCommits: async (query) => {
      const { items, cut } = await files.listCommits(query);
      return { items: rules.isReadable(query.path) ? items.map((commit) => gateCommit(commit, rules)) : [], cut };
    },
    noteRead: (path, lines) => files.noteRead?.(path, lines),
  };
}
