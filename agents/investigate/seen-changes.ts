import * as z from 'zod';
import type { CodeRead } from '#protocols/work/code-read.ts';
import { LeadFieldsSchema } from '../cluster/leads.ts';
import { RolloutFieldsSchema, RolloutSchema, SyncsSchema } from '../cluster/rollouts/rollout.ts';
import { isFailedResult } from '../runtime/loop/act.ts';
import { listCallResults } from '../runtime/loop/transcript.ts';
import type { CodeState } from './code/access.ts';
import { isTagOf, readPrefix, readVersion } from './code/tags.ts';
import type { FirstLeads } from './first-leads.ts';
import type { LastDeployment } from './last-deployment.ts';
import { parseDeployment, parseRollouts } from './legacy.ts';

/** What a task has seen of rollouts. Kept in checkpoints, because old tool results are removed from the transcript. */
export const SeenChangesSchema = z.object({
  /** The full hashes of the listed commits that were deployed. */
  deployedCommits: z.array(z.string()),
  /** The rollouts of each workload that was read, newest first. */
  workloads: z.record(z.string(), z.array(RolloutSchema)),
  /** The same from the forge. */
  deployments: z.array(RolloutSchema),
  /** By workload too. */
  syncs: z.record(z.string(), SyncsSchema).optional(),
  hasFailedComparison: z.boolean(),
});
export type SeenChanges = z.infer<typeof SeenChangesSchema>;

export const MIN_SHA_DIGITS = 7;

/** Tools that report what runs in a cluster. A commit in a log or in the alert is no proof of a deployment. */
const DEPLOYMENT_TOOLS: ReadonlySet<string> = new Set(['kube_rollouts', 'kube_describe', 'kube_list', 'ask_general']);

export function updateSeenChanges(
  { messages, codeRead = [], seenChanges: before }: CodeState & { readonly seenChanges?: SeenChanges },
  { cameBefore = '', deployments = parseDeployment(cameBefore) }: LastDeployment,
  firstLeads?: FirstLeads,
): SeenChanges {
  const results = listCallResults(messages);
  const done = results.filter(({ result }) => !isFailedResult(result));
  const reports = done.filter(({ call }) => DEPLOYMENT_TOOLS.has(call.name)).map(({ result }) => result.text);
  const [workloads, syncs] = [{ ...before?.workloads }, { ...before?.syncs }];
  const note = (key: string, fields: unknown) => {
    const read = RolloutFieldsSchema.safeParse(fields).data;
    if (read) workloads[key] = read.rollouts;
    if (read?.syncs) syncs[key] = read.syncs;
  };
  // Only the fields of leads count, because their text quotes logs.
  const noteLeads = (leads?: z.infer<typeof LeadFieldsSchema>) =>
    note(JSON.stringify({ name: leads?.rolledOut }), leads?.rollouts);
  noteLeads(firstLeads);
  for (const { call, result } of done) {
    if (call.name === 'kube_leads') noteLeads(LeadFieldsSchema.safeParse(result.fields).data);
    if (call.name === 'kube_rollouts') note(call.arguments, result.fields ?? { rollouts: parseRollouts(result.text) });
  }
  const applied = Object.values(syncs).flatMap((each) => each.applied);
  const pending = Object.values(syncs).flatMap((each) => each.pending);
  const steps = [...Object.values(workloads).flat(), ...deployments, ...applied].flatMap((each) => each.steps);
  const isReported = createCommitMatcher([cameBefore, ...reports].join('\n'));
  const isDeployed = (commit: Commit) =>
    steps.some(({ was, is, images }) => isNameOf(was, commit, images) || isNameOf(is, commit, images)) ||
    (!pending.some((hash) => isNameOf(hash, commit)) &&
      (before?.deployedCommits.includes(commit.sha) || isReported(commit)));
  return {
    deployedCommits: [
      ...new Set(
        codeRead
          .flatMap(listCommits)
          .filter(isDeployed)
          .map(({ sha }) => sha),
      ),
    ],
    workloads,
    syncs,
    deployments,
    hasFailedComparison:
      before?.hasFailedComparison === true ||
      results.some(({ call, result }) => call.name === 'code_changes' && isFailedResult(result)),
  };
}

interface Commit {
  readonly sha: string;
  /** What the model called it. */
  readonly name?: string;
  /** The version in that name, if its prefix is the only one in the repository. */
  readonly version?: string;
}

/** Returns the ends of a compared range, and of each change in it. */
export function listCommits({ kind, from, to, asked, solePrefix, changes = [] }: CodeRead): Commit[] {
  if (kind !== 'changes' || from === undefined) return [];
  const inner = changes.flatMap(({ base, head }) => [{ sha: base }, { sha: head }]);
  const toEnd = (sha: string, name?: string): Commit =>
    name && solePrefix && readPrefix(name) === solePrefix ? { sha, name, version: readVersion(name) } : { sha, name };
  return [toEnd(from, asked?.from), toEnd(to, asked?.to), ...inner];
}

/**
 * A commit is named by the start of its hash, or by a version. A branch may have moved since the rollout.
 * @param images those that have `word` as their tag
 */
export function isNameOf(word: string, { sha, name = '', version }: Commit, images: readonly string[] = []): boolean {
  const toVersion = (text: string) => text.replace(/^v|\.$/g, '');
  return (
    (word.length >= MIN_SHA_DIGITS && sha.startsWith(word)) ||
    (/\d/.test(name) && toVersion(name) === toVersion(word)) ||
    images.some((image) => isTagOf(name, image, word) || version === toVersion(word))
  );
}

function createCommitMatcher(text: string): (commit: Commit) => boolean {
  const words = [...new Set([...(text.match(/[0-9a-f]{7,}/g) ?? []), ...(text.match(/[\w.+-]+/g) ?? [])])];
  return (commit) => words.some((word) => isNameOf(word, commit));
}
