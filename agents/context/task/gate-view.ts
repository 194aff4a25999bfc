import { loadFileRules, showFiles } from '../gate/file-rules.ts';
import { gateChanges } from '../gate/gate-changes.ts';
import { gateCommit, gateMatches } from '../gate/gate-git.ts';
import type { FileView } from './file-view.ts';
import type { ToolContext } from './tool-context.ts';

/** Returns a working copy in which excluded files do not exist and keys are masked (T17). */
export function gateView(files: Omit<FileView, 'isGated'>, toolContext: ToolContext): FileView {
  const loadRules = () => loadFileRules(toolContext);
  const readText = async (path: string) => {
    const file = await files.read(path);
    return file && 'text' in file ? file.text : undefined;
  };
  return {
    isGated: true,
    listPaths: async () => {
      const { isReadable } = await loadRules();
      const { items, cut } = await files.listPaths();
      return { items: items.filter(isReadable), cut };
    },
    read: async (path) => {
      const { isReadable, show } = await loadRules();
      const file = isReadable(path) ? await files.read(path) : undefined;
      return file && 'text' in file && !file.isLink ? { text: show(path, file.text) } : file;
    },
    listChanges: async () => gateChanges(await files.listChanges(), await loadRules(), readText),
    grep: async (query) => {
      const rules = await loadRules();
      const found = await files.grep(query);
      const readFiles = async (paths: readonly string[]) => showFiles(await found.readFiles(paths), rules);
      return { ...(await gateMatches(found, rules, found.readFiles)), readFiles };
    },
    listCommits: async (query) => {
      const rules = await loadRules();
      const { items, cut } = await files.listCommits(query);
      return { items: rules.isReadable(query.path) ? items.map((commit) => gateCommit(commit, rules)) : [], cut };
    },
  };
}
