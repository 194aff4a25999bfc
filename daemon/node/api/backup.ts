import { readFile } from 'node:fs/promises';
import { streamBackup } from '#roles/replica/backup/backup.ts';
import type { BackupApi } from '../../web/http/routes/backup.ts';
import type { Config } from '../config/config.ts';
import { getNodePaths } from '../config/node-paths.ts';
import type { Core } from '../core.ts';
import { readNodeFiles } from '../node-files.ts';

/** A backup consists of the store, read through its port, and the node's files. */
export function composeBackup(config: Config, { card, runtime, store }: Core): BackupApi {
  return {
    backup: async (withKeys) => {
      // A damaged backup would replace the last good one.
      store.damage.assertNone();
      const { name, peer, org, version } = card;
      const key = withKeys ? { key: await readFile(config.node.keyFile) } : {};
      const { files, leftOut } = await readNodeFiles(getNodePaths(config), withKeys);
      if (withKeys) runtime.log.info({ files: files.map((file) => file.name) }, 'serving a backup that includes keys');
      return streamBackup(
        { about: { node: name, peer, org, version, madeAt: runtime.wall() }, ...key, files, leftOut },
        store,
      );
    },
  };
}
