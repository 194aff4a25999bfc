import { touchesPaths } from '#agents/review/default-workflow/signals.ts';
import type { Definitions, GeneralDefinition } from '#protocols/definitions/definitions.ts';
import { MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { isForPullRequests, matchesWhen } from '#roles/orchestrator/routing/definitions/when.ts';
import { getTrustLevel } from '#roles/policy/trust.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { compileNaming } from '#roles/text/diff/naming.ts';

/** A Markdown file that the user passed to `--general`. */
export interface TriedFile {
  /** As the user typed it. */
  readonly path: string;
  readonly definitions: Definitions;
}

/**
 * Returns the generals that the files define or extend.
 * @throws MeshError `usage` for a general that does not review pull requests
 */
export function listTriedGenerals(files: readonly TriedFile[]): readonly string[] {
  return files.flatMap(({ path, definitions: { generals, extensions } }) => {
    if (generals.every(isForPullRequests))
      return [...generals.map(({ manifest }) => manifest.name), ...extensions.map(({ general }) => general)];
    const fix = `Try it on a running mesh: mindmesh generals try ${path}`;
    throw new MeshError('usage', { problem: `the general in ${path} does not run on pull requests` }, { fix });
  });
}

/** Returns a note for each general that a mesh would not run on this change. */
export function listMismatches(
  files: readonly TriedFile[],
  event: MeshEvent,
  changed: readonly ChangedFile[],
): string[] {
  return files.flatMap(({ path, definitions }) =>
    definitions.generals.flatMap((general) => {
      const reason = findMismatch(general, event, changed);
      return reason === undefined ? [] : `A mesh would not run ${path} on this change: ${reason}.`;
    }),
  );
}

function findMismatch(general: GeneralDefinition, event: MeshEvent, changed: readonly ChangedFile[]) {
  const { appliesTo } = general.manifest;
  if (appliesTo !== undefined) {
    const matching = changed.filter((file) => !file.isBinary && touchesPaths(appliesTo.paths, file));
    if (matching.length === 0) return 'no changed file matches when.paths';
    if (!matching.map(({ path }) => path).some(compileNaming([appliesTo.paths])))
      return 'when.paths matches only generated or vendored files, which count only if the repository names them';
  }
  if (matchesWhen(general, event, getTrustLevel(event))) return undefined;
  const { base, labels = [] } = event.data.pullRequest ?? {};
  const labelled = labels.length === 0 ? 'without labels' : `with the labels ${labels.join(', ')}`;
  return `\`when\` does not match a new pull request to the branch ${base?.ref} of ${event.repository} ${labelled}`;
}
