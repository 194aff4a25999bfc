import { appendFileSync, chmodSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileAtomic } from '../../daemon/node/config/write-file.ts';
import type { OrgFolder } from './folder.ts';
import { type Manifest, refOf } from './manifest.ts';

/** Marks the objects that the script created. installed.log is not enough: one directory may serve several clusters. */
export const OWNER_LABEL = 'mindmesh.dev/installed-by';

const LOG = 'installed.log';

const MAX_LABEL_CHARS = 63;

/**
 * A cluster that joins has another owner than the home cluster: with the wrong kubectl context, each would prune the
 * other. An org name may end with a hyphen, but a label value may not.
 */
export function ownerOf({ org, layout }: OrgFolder): string {
  return (layout.joined ? `joined.${org}` : org).slice(0, MAX_LABEL_CHARS).replace(/-+$/, '');
}

export function readLog({ path }: OrgFolder): string {
  return existsSync(join(path, LOG)) ? readFileSync(join(path, LOG), 'utf8') : '';
}

/** Call this before the objects are created, so that undo.sh also finds those of an interrupted run. */
export function recordInstalled(folder: OrgFolder, objects: readonly Manifest[]): void {
  const log = readLog(folder);
  const entries = objects.map((object) => ` installed ${refOf(object)}\n`).filter((entry) => !log.includes(entry));
  const time = new Date().toISOString().replace(/\.\d+/, '');
  appendFileSync(join(folder.path, LOG), entries.map((entry) => time + entry).join(''), { flush: true });
}

export async function writeUndo(folder: OrgFolder): Promise<void> {
  const script = readFileSync(join(import.meta.dirname, 'undo.sh'), 'utf8')
    .replace('{{owner}}', `${OWNER_LABEL}=${ownerOf(folder)}`)
    .replace('{{jobs}}', folder.layout.namespaces.jobs);
  await writeFileAtomic(join(folder.path, 'undo.sh'), script);
  chmodSync(join(folder.path, 'undo.sh'), 0o755);
}
