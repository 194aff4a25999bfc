import * as z from 'zod';
import type { CodeRead } from '../../../../protocols/work/code-read.ts';
import { isFailedResult } from '../../loop/act.ts';
import { listCallResults } from '../../loop/transcript.ts';
import type { CodeState } from './code/access.ts';

/** What a task has seen of rollouts. Kept in checkpoints, because old tool results are removed from the transcript. */
export const SeenChangesSchema = z.object({
  /** The compared ranges whose two ends were both deployed, as `toRangeKey` names them. */
  deployedRanges: z.array(z.string()),
  hasRollouts: z.boolean(),
  hasFailedComparison: z.boolean(),
});
export type SeenChanges = z.infer<typeof SeenChangesSchema>;

/** Tools that report what runs in a cluster. A commit in a log or in the alert is no proof of a deployment. */
const DEPLOYMENT_TOOLS: ReadonlySet<string> = new Set(['kube_rollouts', 'kube_describe', 'kube_list', 'ask_general']);

/** @param lastDeployment what the brief says about the forge's deployments */
export function updateSeenChanges(
  { messages, codeRead = [], seenChanges: before }: CodeState & { readonly seenChanges?: SeenChanges },
  lastDeployment: string,
): SeenChanges {
  const results = listCallResults(messages);
  const done = results.filter(({ result }) => !isFailedResult(result));
  const reports = done.filter(({ call }) => DEPLOYMENT_TOOLS.has(call.name)).map(({ result }) => result.text);
  const isDeployed = createCommitMatcher([lastDeployment, ...reports].join('\n'));
  const deployed = codeRead.filter(
    ({ kind, from, to, asked }) => kind === 'changes' && isDeployed(from, asked?.from) && isDeployed(to, asked?.to),
  );
  return {
    deployedRanges: [...new Set([...(before?.deployedRanges ?? []), ...deployed.map(toRangeKey)])],
    hasRollouts: before?.hasRollouts === true || done.some(({ call }) => call.name === 'kube_rollouts'),
    hasFailedComparison:
      before?.hasFailedComparison === true ||
      results.some(({ call, result }) => call.name === 'code_changes' && isFailedResult(result)),
  };
}

export function toRangeKey({ repository, from, to }: CodeRead): string {
  return `${repository} ${from}..${to}`;
}

/** A text names a commit by the start of its hash, or by a version. A branch may have moved since the rollout. */
function createCommitMatcher(text: string): (sha: string | undefined, name: string | undefined) => boolean {
  const hashes = text.match(/[0-9a-f]{7,}/g) ?? [];
  const toVersion = (name: string) => name.replace(/^v|\.$/g, '');
  const versions = new Set(text.match(/[\w.+-]+/g)?.map(toVersion));
  return (sha, name = '') =>
    hashes.some((hash) => sha?.startsWith(hash)) || (/\d/.test(name) && versions.has(toVersion(name)));
}
