import * as z from 'zod';
import { SingleFlight } from '#lib/single-flight.ts';
import { withoutHost } from '#protocols/repositories/repository-name.ts';
import type { Diffs } from '#roles/ports/forge/diffs.ts';
import type { ChangedFile, CommitRange, Comparison } from '#roles/ports/forge/forge.ts';
import { hasBinaryName } from '../shared/changed-files.ts';
import { DiffCache } from '../shared/diff-cache.ts';
import { type RestApi, splitRepository } from '../shared/rest.ts';
import { BARE_COMMITS, REPOSITORY_PATH } from './pulls.ts';

type RepositoryRange = CommitRange & { readonly repository: string };
type BasedComparison = Comparison & { readonly mergeBase: string };

const SHA = /^[0-9a-f]{40}$/;
const NewestCommitSchema = z.tuple([z.object({ sha: z.string() })]);

/** Compares commits with git, because Gitea's API has patches only for the current diff of a pull request. */
export class GiteaDiffs {
  readonly #api: RestApi;
  readonly #git: Diffs;
  readonly #cache = new DiffCache<BasedComparison>();
  readonly #flights = new SingleFlight<BasedComparison>();

  constructor({ api, diffs }: { readonly api: RestApi; readonly diffs: Diffs }) {
    this.#api = api;
    this.#git = diffs;
  }

  /** @param range shas, branches, or revisions like `SHA~1` */
  async compare(range: RepositoryRange, signal: AbortSignal): Promise<BasedComparison> {
    const repository = withoutHost(range.repository);
    const base = await this.#resolve(repository, range.base, signal);
    const head = await this.#resolve(repository, range.head, signal);
    const key = `${repository} ${base} ${head}`;
    const read = async (shared: AbortSignal) =>
      this.#cache.add(key, await this.#read({ repository, base, head }, shared));
    return this.#cache.get(key) ?? this.#flights.run(key, read, signal);
  }

  async #resolve(repository: string, revision: string, signal: AbortSignal): Promise<string> {
    if (SHA.test(revision)) return revision;
    const query = { ...splitRepository(repository), ...BARE_COMMITS, sha: revision, limit: 1 };
    return (await this.#api.fetchOne(`GET ${REPOSITORY_PATH}/commits`, query, NewestCommitSchema, signal))[0].sha;
  }

  async #read(range: RepositoryRange, signal: AbortSignal): Promise<BasedComparison> {
    const { mergeBase, commits } = await this.#git.history(range, signal);
    const { items, cut } = await this.#git.files(
      { ...range, base: mergeBase, isWanted: (file) => !hasBinaryName(file) },
      signal,
    );
    const files = { items: items.map(markBinary), cut };
    return { mergeBase, commits, files, ...(mergeBase !== range.base && { hasDiverged: true }) };
  }
}

function markBinary(file: ChangedFile): ChangedFile {
  const { isOmitted, ...rest } = file;
  return isOmitted && hasBinaryName(file) ? { ...rest, isBinary: true } : file;
}
