import { MeshError } from '#protocols/errors.ts';
import type { FileView } from '../../../context/task/file-view.ts';
import type { ToolContext } from '../../../context/task/tool-context.ts';
import { fetchChangedFiles } from '../../../repository/diff/changed-files.ts';

/** Reads `ref`: single files from the forge, so that they need no clone, and searches with git. */
export function viewCommit(toolContext: ToolContext): FileView {
  const { repository, ref, signal } = toolContext;
  const forge = () => toolContext.forge ?? failWithout('the forge');
  const git = () => toolContext.git ?? failWithout('git');
  return {
    isGated: true,
    listPaths: () => forge().paths({ repository, ref }, signal),
    read: async (path) => {
      const file = await forge().file({ repository, path, ref }, signal);
      if (file?.linksTo !== undefined) return { text: file.linksTo, isLink: true };
      return file?.cut ? { refusal: `${path} is not a text file, or is larger than 1 MB.`, isUnreadable: true } : file;
    },
    listChanges: () => fetchChangedFiles({ ...toolContext, reviewedPaths: undefined }, forge()),
    grep: async (query) => {
      const found = await git().grep({ ...query, repository, ref }, signal);
      return { ...found, readFiles: (paths) => git().readFiles({ repository, ref: found.sha, paths }, signal) };
    },
    listCommits: (query) => git().lineHistory({ ...query, repository, ref }, signal),
  };
}

function failWithout(source: string): never {
  throw new MeshError('internal', { problem: `this node cannot read repositories through ${source}` });
}
