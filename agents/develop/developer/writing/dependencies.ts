import type { Redact } from '#roles/text/secrets/redact.ts';
import { renderCode } from '../../../context/markdown/outgoing.ts';
import type { Change } from '../form.ts';
import { applyToWorkspaceBase, type WorkbenchParts, writeFiles } from '../workbench.ts';

export interface InstalledChanges {
  /** The last one holds the updated lock files. */
  readonly changes: Change[];
  /** Packages that the base does not require. */
  readonly added: string[];
  readonly problem?: string;
}

const MAX_NAMED_PACKAGES = 50;

/** Installs the dependencies that valid changes add to manifests, and adds the updated lock files to the changes. */
export async function installDependencies(
  changes: readonly Change[],
  parts: WorkbenchParts,
  signal: AbortSignal,
): Promise<InstalledChanges> {
  const installed = await install(changes, parts, signal);
  const isMadeByInstall = ({ madeBy }: Change['files'][number]) => madeBy === 'install';
  if (installed.added.length > 0 || !changes.some(({ files }) => files.some(isMadeByInstall))) return installed;
  // The model may have removed a dependency that an earlier attempt wrote into the lock file.
  const own = changes.map((change) => ({ ...change, files: change.files.filter((file) => !isMadeByInstall(file)) }));
  return (await applyToWorkspaceBase(own, parts)).problems.length > 0 ? installed : install(own, parts, signal);
}

async function install(
  changes: readonly Change[],
  parts: WorkbenchParts,
  signal: AbortSignal,
): Promise<InstalledChanges> {
  await writeFiles((await applyToWorkspaceBase(changes, parts)).files, parts.workspace);
  const { lockFiles, added, problem } = await parts.workspace.install(signal);
  const locks = lockFiles.map(({ path, text }) => ({ path, code: text, edits: [], madeBy: 'install' as const }));
  const withLocks = changes.map((change, at) =>
    at === changes.length - 1 ? { ...change, files: [...change.files, ...locks] } : change,
  );
  return { changes: withLocks, added: [...added], problem };
}

/** Returns a sentence for the pull request; empty if no package was added. */
export function formatAddedPackages(added: readonly string[] = [], redact: Redact): string {
  if (added.length === 0) return '';
  const names = added.slice(0, MAX_NAMED_PACKAGES).map((name) => renderCode(name, redact));
  const more = added.length > names.length ? [`and ${added.length - names.length} more`] : [];
  return `**New dependencies:** ${[...names, ...more].join(', ')}. Check that these are the packages you want.`;
}
