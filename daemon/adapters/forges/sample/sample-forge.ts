import { setTimeout as delay } from 'node:timers/promises';
import type { Forge, Listing } from '#roles/ports/forge/forge.ts';
import { COPY_DELAY_MS, copySamplePull, loadSampleFiles, SAMPLE_PULL } from './sample-change.ts';

/** The sample's repository with its forge, which needs neither git nor a network. */
export const SAMPLE_REPOSITORY = { repository: SAMPLE_PULL.repository, forge: createSampleForge() } as const;

function createSampleForge(): Forge {
  const { number, title, author, base, head } = SAMPLE_PULL;
  const commits = toListing([{ sha: head.sha, message: title, author }]);
  const listChanges = async () => toListing((await loadSampleFiles()).flatMap(({ change }) => change ?? []));
  const listFiles = async (ref: string) => {
    const side = ref === head.sha || ref === head.ref ? 'head' : 'base';
    return (await loadSampleFiles()).map((file) => ({ path: file.path, text: file[side] })).filter(({ text }) => text);
  };
  const listNothing = async () => toListing([]);
  return {
    pullRequest: async (ref) => copySamplePull(ref.number),
    issue: async (ref) => ({ ...copySamplePull(ref.number), isPullRequest: true }),
    changedFiles: async (ref, signal) => {
      if (ref.number !== number) await delay(COPY_DELAY_MS, undefined, { signal });
      return listChanges();
    },
    commits: async () => commits,
    compare: async (range) =>
      range.base === range.head
        ? { commits: toListing([]), files: toListing([]) }
        : { commits, files: await listChanges() },
    pullRequestsOf: async ({ sha }) => toListing(sha === head.sha ? [SAMPLE_PULL] : []),
    openPullRequest: async (query) => (query.head === head.ref && query.base === base.ref ? SAMPLE_PULL : undefined),
    file: async ({ path, ref }) => {
      const file = (await listFiles(ref)).find((each) => each.path === path);
      return file && { text: file.text, cut: false };
    },
    paths: async ({ ref }) => toListing((await listFiles(ref)).map(({ path }) => path)),
    comments: listNothing,
    reviewComments: listNothing,
    reviews: listNothing,
    checks: listNothing,
    permission: async () => undefined,
    tip: async ({ branch }) => [base, head].find(({ ref }) => ref === branch)?.sha,
  };
}

function toListing<T>(items: readonly T[]): Listing<T> {
  return { items, cut: false };
}
