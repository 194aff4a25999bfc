import { MAX_HOPS } from '../../../../../protocols/effects/marker.ts';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import { type RunTask, RunTaskSchema } from '../../../../../protocols/work/run.ts';
import { canAgentWrite } from '../../../../policy/allowed-tools.ts';
import type { Tables } from '../../../../ports/store/tables.ts';
import { resolveTrust } from '../../../../replica/tables/developed-pulls.ts';
import { cleanPlain, presentMarkdown } from '../../../../text/markdown/untrusted.ts';
import type { RunTerms } from '../../../context/run-terms.ts';

/**
 * Builds the task of a run that documents a merged pull request. A person with write access merged it, whoever wrote
 * the change, but the agent sees its description only if its author is trusted.
 */
export function buildDocumentationTask(
  terms: RunTerms,
  event: MeshEvent,
  { tables }: { readonly tables: Pick<Tables, 'get'> },
): RunTask | string {
  const pull = event.data.pullRequest;
  if (pull === undefined || event.hops + 1 > MAX_HOPS) return 'The event is too many steps away from a person.';
  const isTrusted = canAgentWrite(resolveTrust(event, tables));
  const description = isTrusted
    ? { title: cleanPlain(pull.title).value, body: presentMarkdown(pull.body, event.repository) }
    : { title: 'Its author is not trusted in the repository, and is not quoted.' };
  const { number, base, head } = pull;
  const pullRequest = { number, ...description, base: base.sha, head: head.sha };
  const task = RunTaskSchema.safeParse({ kind: 'docs', spec: { ...terms, sourceBranch: base.ref, pullRequest } });
  return task.success
    ? task.data
    : `The event does not say what was merged into which branch: ${task.error.issues[0]?.path.join('.')}.`;
}
