import type { MeshEvent } from '#protocols/events/event.ts';
import { KEY_SEPARATOR, type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { resolveSubjectName } from '#roles/replica/tables/repository-names.ts';
import { getRow } from '#roles/replica/tables/rows.ts';

/** Returns the subjects of the open pull requests whose head is a commit, in the repository of an event. */
export async function listOpenPullsAt(event: MeshEvent, sha: string, tables: Tables): Promise<string[]> {
  const repository = resolveSubjectName(event, tables);
  const keys = await tables.range('pull_commits', { prefix: tableKey(repository, sha, '') });
  const subjects = new Set(keys.map(([key]) => `${repository}#${key.split(KEY_SEPARATOR)[2]}`));
  return [...subjects].filter((subject) => {
    const pull = getRow(tables, 'pulls', subject);
    return pull?.isOpen === true && pull.head === sha;
  });
}
