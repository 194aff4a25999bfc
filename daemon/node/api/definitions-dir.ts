import { truncate } from '#lib/truncate.ts';
import { digestFiles } from '#protocols/definitions/signed-set.ts';
import { asMeshError, hasCode, MeshError } from '#protocols/errors.ts';
import { WorkQueue } from '#roles/background/work-queue.ts';
import type { OperatorApi } from '../../web/http/routes/operator.ts';
import { readDefinitions } from '../config/definition-files.ts';
import type { Core } from '../core.ts';
import type { LifecycleStep } from '../lifecycle.ts';
import { announce } from '../org-settings/announce.ts';
import { hasUnappliedFiles } from '../org-settings/unapplied.ts';

/** Stands for the person in the sets that come from the directory. */
const AUTHOR = 'definitions.dir';
const INTERVAL_MS = 2_000;
/** Limited so that it fits into a presence. */
const MAX_PROBLEM_CHARS = 500;

interface FollowedDir {
  /** The API without applies by hand, which a restart would undo. */
  readonly api: OperatorApi;
  readonly steps: readonly LifecycleStep[];
  /** True while this is a first install, and the directory keeps it from being ready. */
  readonly holdsInstall: () => boolean;
}

/** Applies a directory whenever it changes, and announces if that fails, so that work on repositories waits (T16). */
export function followDefinitionsDir(dir: string | undefined, api: OperatorApi, core: Core): FollowedDir {
  if (dir === undefined) return { api, steps: [], holdsInstall: () => false };
  const { card, definitions: sets, store, runtime, redact, isReady } = core;
  // A node that is not ready gets no webhooks through its Service, so an install that is in use stays ready.
  let isFirstInstall: boolean | undefined;
  // Whether a set is blocked depends on other nodes, which may need this one's Service to get their credentials.
  let isBlocked = false;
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

  /** An apply completes the names of repositories, so only a plan shows whether the set has these files. */
  const isApplied = async (): Promise<boolean> => {
    const plan = await api.planDefinitions({
      files: [...readDefinitions(dir).files],
      removeReviews: true,
      replaceAll: true,
    });
    return plan.files.length === 0;
  };

  const announceFailure = async (error: MeshError): Promise<void> => {
    isBlocked = hasCode(error, 'apply-blocked');
    const isUnapplied = hasUnappliedFiles(dir, sets) && !(await isApplied().catch(() => false));
    const shorten = (text: string) => truncate(redact(text), MAX_PROBLEM_CHARS);
    const unapplied = isUnapplied ? { problem: shorten(error.message), fix: shorten(error.fix) } : undefined;
    await announce({ unapplied }, core);
  };

  const queue = new WorkQueue('cannot apply the generals of definitions.dir', runtime);
  const work = async () => {
    if (!isReady()) return INTERVAL_MS;
    isFirstInstall ??= sets.newest() === undefined && (await store.tables.range('facts', { limit: 1 })).length === 0;
    await apply().catch(async (error: unknown) => {
      await announceFailure(asMeshError(error));
      throw error;
    });
    isFirstInstall = false;
    await announce({ unapplied: undefined }, core);
    return INTERVAL_MS;
  };
  const start = () => queue.schedule(AUTHOR, work, { maxBackoffMs: 5 * INTERVAL_MS, facts: {} });
  return {
    api: { ...api, applyDefinitions },
    steps: [{ name: AUTHOR, start, stop: () => queue.stop() }],
    holdsInstall: () => card.unapplied !== undefined && isFirstInstall !== false && !isBlocked,
  };
}
