import { digestFiles } from '#protocols/definitions/signed-set.ts';
import { MeshError } from '#protocols/errors.ts';
import { WorkQueue } from '#roles/background/work-queue.ts';
import type { OperatorApi } from '../../web/http/routes/operator.ts';
import { readDefinitions } from '../config/definition-files.ts';
import type { Core } from '../core.ts';
import type { LifecycleStep } from '../lifecycle.ts';

/** Stands for the person in the sets that come from the directory. */
const AUTHOR = 'definitions.dir';
const INTERVAL_MS = 2_000;

/** Applies a directory whenever it changes. Returns the API without applies by hand, which a restart would undo. */
export function followDefinitionsDir(
  dir: string | undefined,
  api: OperatorApi,
  { definitions: sets, runtime, isReady }: Core,
): { readonly api: OperatorApi; readonly steps: readonly LifecycleStep[] } {
  if (dir === undefined) return { api, steps: [] };
  let applied: { readonly digest: string; readonly id: string } | undefined;

  const apply = async (): Promise<void> => {
    const { files } = readDefinitions(dir);
    const [digest, current] = [digestFiles(files), sets.newest()];
    const last = sets.history().find(({ stamp }) => stamp.id === applied?.id);
    // Orchestrators get new files at different times, so each applies its own only once, unless that set did not count.
    if (digest === applied?.digest && (last?.state === 'current' || last?.state === 'replaced' || last?.isResolved))
      return;
    if (current?.by !== AUTHOR) {
      if (files.length === 0) return;
      const missing = (current && sets.filesOf(current.id))?.find(
        (old) => !files.some(({ name }) => name === old.name),
      );
      const fix = 'Add that file, which `mindmesh generals export DIR` writes, or remove it with `mindmesh apply`.';
      if (missing)
        throw new MeshError(
          'apply-blocked',
          { problem: `it would remove ${missing.name}, which was applied by hand` },
          { fix },
        );
    }
    // Whoever changed the directory has confirmed what the change removes.
    const request = { files: [...files], removeReviews: true, replaceAll: true, by: AUTHOR };
    const { set } = await api.applyDefinitions({ ...request, replaces: current?.id ?? null });
    applied = { digest, id: set.id };
  };

  const applyDefinitions: OperatorApi['applyDefinitions'] = async (request) => {
    const current = sets.newest();
    if (current?.by !== AUTHOR || !sets.filesOf(current.id)?.length) return api.applyDefinitions(request);
    const fix = 'Change the files there instead. With Helm, they are in the value `generals`.';
    throw new MeshError('apply-blocked', { problem: `the current set comes from the directory ${dir}` }, { fix });
  };

  const queue = new WorkQueue('cannot apply the generals of definitions.dir', runtime);
  const work = async () => {
    if (isReady()) await apply();
    return INTERVAL_MS;
  };
  const start = () => queue.schedule(AUTHOR, work, { maxBackoffMs: 5 * INTERVAL_MS, facts: {} });
  return { api: { ...api, applyDefinitions }, steps: [{ name: AUTHOR, start, stop: () => queue.stop() }] };
}
