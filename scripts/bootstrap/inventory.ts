import { appendFileSync, chmodSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileAtomic } from '../../daemon/config/write-file.ts';
import type { OrgFolder } from './folder.ts';
import { type Manifest, refOf } from './manifest.ts';

/** Marks what the script made. A name in the log is not enough: one folder may serve several clusters. */
export const OWNER_LABEL = 'mindmesh.dev/installed-by';

const LOG = 'installed.log';

/** The name of an org may end with a hyphen, the value of a label may not. */
export function ownerOf({ org }: OrgFolder): string {
  return org.replace(/-+$/, '');
}

export function readLog({ path }: OrgFolder): string {
  return existsSync(join(path, LOG)) ? readFileSync(join(path, LOG), 'utf8') : '';
}

/** Call it before the objects are created, so that undo.sh also finds those of an interrupted call. */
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
