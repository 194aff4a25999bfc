import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join, relative, sep } from 'node:path';
import { MeshError } from '../../protocols/errors.ts';
import type { ChangedFile } from '../../roles/ports/forge.ts';
import type { Config } from '../config/config.ts';
import type { ReviewTarget } from './target.ts';

/**
 * Commits may be a stranger's. With a `mindmesh.yaml` they could send the key elsewhere, and with a general run code.
 * @throws MeshError `usage` if they change a configuration that nobody named
 */
export function assertTrustedSettings(
  { change, root }: ReviewTarget,
  files: readonly ChangedFile[],
  { foundFile, config }: { readonly foundFile?: string | undefined; readonly config: Config },
): void {
  if (change.kind !== 'commits' || root === undefined || foundFile === undefined) return;
  const guarded = [foundFile, config.node.generalsDir ?? []]
    .flat()
    .filter((path) => existsSync(path))
    // Both a link and what it leads to.
    .flatMap((path) => [join(realpathSync(dirname(path)), basename(path)), realpathSync(path)])
    .map((path) => relative(root, path).replaceAll(sep, '/').toLowerCase());
  const isGuarded = (path: string) => guarded.some((each) => each === '' || `${path}/`.startsWith(`${each}/`));
  const touched = files.find(({ path }) => isGuarded(path.toLowerCase()));
  if (touched === undefined) return;
  const problem = `these commits change ${touched.path}, which configures their own review`;
  const fix = `If you trust them, add --config ${foundFile}. Otherwise add --config with a file from elsewhere, or /dev/null.`;
  throw new MeshError('usage', { problem }, { fix });
}
