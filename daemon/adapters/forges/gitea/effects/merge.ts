import { setTimeout as wait } from 'node:timers/promises';
import * as z from 'zod';
import { MergeBodySchema, ThreadTargetSchema } from '#protocols/effects/effect-bodies.ts';
import { errorMessage, hasCode, MeshError } from '#protocols/errors.ts';
import type { CreationOutcome } from '#roles/ports/effects.ts';
import type { IssueRef } from '#roles/ports/forge/forge.ts';
import type { Creation } from '../../shared/effects/exact.ts';
import { findClosedOutcome } from '../../shared/effects/pull-request.ts';
import {
  decodeInput,
  ifVisible,
  type RestApi,
  type RestParameters,
  splitRepository,
  toIssueParameters,
  toPullParameters,
} from '../../shared/rest.ts';
import { PULL_PATH, REPOSITORY_PATH, readPull } from '../pulls.ts';

const REACTIONS_PATH = `${REPOSITORY_PATH}/issues/{issue_number}/reactions`;
/** After this time the lease expires. Its holder may wait 30 s for Gitea's check, and 60 s for the merge. */
const LEASE_MS = 90_000;
const POLL_MS = 1_000;

/** Gitea's merge styles in order of preference, each with the setting that enables it. */
const STYLES = [
  ['merge', 'allow_merge_commits'],
  ['squash', 'allow_squash_merge'],
  ['rebase', 'allow_rebase'],
  ['rebase-merge', 'allow_rebase_explicit'],
  ['fast-forward-only', 'allow_fast_forward_only_merge'],
] as const;
/** 405: the pull request cannot be merged now; 409: its head has changed, or git found a conflict. */
const CONFLICT_STATUSES: readonly unknown[] = [405, 409];
/** Gitea's response while it checks a pull request after a push, and also after it has found a conflict. */
const NOT_MERGEABLE = /try again later/i;
const RETRY_DELAYS_MS = [500, 1_000, 2_000, 4_000, 8_000, 15_000];

/** Merges a pull request if its head is still the approved one (E1). The id of the effect is the commit on the base. */
export async function mergePull(api: RestApi, { target, body, signal }: Creation): Promise<CreationOutcome> {
  const ref = decodeInput('merge', ThreadTargetSchema, target);
  const { sha, method, title } = decodeInput('merge', MergeBodySchema, body);
  const findOutcome = async () => findClosedOutcome(await readPull(api, ref, signal), ref.number, sha);
  const earlier = await findOutcome();
  if (earlier !== undefined) return earlier;
  const fields = {
    Do: method ?? (await chooseStyle(api, ref, signal)),
    head_commit_id: sha,
    MergeTitleField: title,
  };
  const merge = () => requestMerge(api, { ...toPullParameters(ref), ...fields }, RETRY_DELAYS_MS, signal);
  // Git itself rejects a second merge commit.
  const merging = fields.Do === 'merge' ? merge() : withMergeLease(api, ref, signal, merge);
  const problem = await merging.catch(async (error: unknown) => {
    // Gitea returns 500 to the second of two concurrent writers.
    if ((await findOutcome()) === undefined) throw error;
    return errorMessage(error);
  });
  const outcome = await findOutcome();
  if (problem !== undefined) return outcome ?? { outcome: 'conflict', problem };
  if (outcome === undefined)
    throw new MeshError(
      'gitea-nonsense',
      {
        request: `the merge of #${ref.number}`,
        problem: 'the pull request is still open',
      },
      {
        fix: 'The merge is retried. If this persists, merge the pull request manually and check the Gitea server’s log.',
      },
    );
  return outcome.outcome === 'exists' ? { ...outcome, outcome: 'created' } : outcome;
}

/** Returns the reason if Gitea rejects the merge, or undefined if it merged. */
async function requestMerge(
  api: RestApi,
  parameters: RestParameters,
  [delayMs, ...later]: readonly number[],
  signal: AbortSignal,
): Promise<string | undefined> {
  try {
    await api.request(`POST ${PULL_PATH}/merge`, parameters, signal);
    return undefined;
  } catch (error) {
    if (!hasCode(error, 'gitea-refused') || !CONFLICT_STATUSES.includes(error.facts.status)) throw error;
    if (!NOT_MERGEABLE.test(error.message)) return String(error.facts.problem);
    if (delayMs === undefined) return 'the pull request has merge conflicts, or Gitea is still checking for them';
    await wait(delayMs, undefined, { signal });
    return requestMerge(api, parameters, later, signal);
  }
}

async function chooseStyle(api: RestApi, { repository }: IssueRef, signal: AbortSignal): Promise<string> {
  const settings = await api.fetchOne(`GET ${REPOSITORY_PATH}`, splitRepository(repository), z.looseObject({}), signal);
  return STYLES.find(([, setting]) => settings[setting] === true)?.[0] ?? 'merge';
}

/**
 * Lets one node at a time merge a pull request: Gitea squashes once for each of two simultaneous requests. The lease
 * is a reaction, which an account can add only once. It is kept after an error, because Gitea may still be merging.
 */
async function withMergeLease<T>(
  api: RestApi,
  pull: IssueRef,
  signal: AbortSignal,
  merge: () => Promise<T>,
): Promise<T> {
  const reaction = { ...toIssueParameters(pull), content: 'rocket' };
  // If the server forbids this reaction, merge without a lease.
  const send = (method: string) => ifVisible(api.request(`${method} ${REACTIONS_PATH}`, reaction, signal));
  const deadline = performance.now() + LEASE_MS;
  // 201 means that the lease was acquired.
  while ((await send('POST'))?.status === 200 && performance.now() < deadline) {
    await wait(POLL_MS, undefined, { signal });
  }
  const result = await merge();
  await send('DELETE');
  return result;
}
