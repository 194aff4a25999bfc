import * as z from 'zod';
import { EffectKeySchema } from '#protocols/effects/effects.ts';
import { computeDigest, EventIdSchema, SlotIdSchema } from '#protocols/ids.ts';
import { isFailedJob } from '#roles/policy/forges/failed-run.ts';
import type { ForgeCheck } from '#roles/ports/forge/forge.ts';
import { tableKey } from '#roles/ports/store/tables.ts';
import { resolveSubjectName } from '#roles/replica/tables/repository-names.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { renderCode } from '../../context/markdown/outgoing.ts';
import { formatHeading, joinBlocks } from '../../context/markdown/result-comment.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import { formatFailedCommit, getExplanationKey } from '../../runtime/outputs/explanation.ts';
import { createSignature } from '../../runtime/outputs/output.ts';
import { isMeshCheck } from '../checks/check-report.ts';
import { recordAction } from '../tables/record-action.ts';

/** An explanation that was posted on a pull request. Its text is in the result of its task. */
export const CI_COMMENT = {
  type: 'ci-explained',
  schema: z.object({
    eventId: EventIdSchema,
    slot: SlotIdSchema,
    key: EffectKeySchema,
    hops: z.int(),
    target: z.object({ repository: z.string(), number: z.int() }),
    heading: z.string(),
    commit: z.string(),
    /** Digest of the name of a failed check → how many checks had that name. Workflows may name their jobs alike. */
    checks: z.record(z.string(), z.int()),
  }),
};
export type CiComment = z.infer<typeof CI_COMMENT.schema>;

/** The results of the explained checks on the head of the pull request. */
export interface CiProgress {
  readonly head: string;
  readonly passing: readonly string[];
  readonly failing: readonly string[];
  /** Whether every explained check passes. */
  readonly isFixed: boolean;
  /** Failed checks that the explanation does not cover. */
  readonly others: readonly string[];
}

const MAX_NAMED = 5;

/** Records the task's comment for `CiCommentUpdater`, and returns its subject; undefined if none was posted. */
export async function recordComment(failed: readonly ForgeCheck[], step: StepContext): Promise<string | undefined> {
  const { task, parts } = step;
  const { repository, number, sha, forge, signal } = step.toolContext;
  if (task.assignment === undefined || number === undefined || sha === undefined) return undefined;
  const [{ eventId, slot }, key] = [task.assignment, getExplanationKey(step)];
  if (getRow(parts.tables, 'effects', tableKey(eventId, slot, key))?.done === undefined) return undefined;
  const all = (await forge?.checks({ repository, sha }, signal))?.items.filter((each) => !isMeshCheck(each)) ?? [];
  // A task that is resumed during a re-run no longer knows which checks had failed.
  const checks = countNamesakes(failed.length > 0 ? failed : all, all);
  const effect = { eventId, slot, key, hops: task.event.hops + 1, target: { repository, number } };
  const payload: CiComment = { ...effect, heading: formatHeading(createSignature(step)), commit: sha, checks };
  // The event of a status or of a fork names only the commit.
  const event = { ...task.event, subject: `${resolveSubjectName(task.event, parts.tables)}#${number}` };
  await recordAction({ type: CI_COMMENT.type, name: 'comment', payload }, { ...task, event }, parts);
  return event.subject;
}

export function countNamesakes(failed: readonly ForgeCheck[], all: readonly ForgeCheck[]): CiComment['checks'] {
  return Object.fromEntries(
    failed.map(({ name }) => [digestName(name), all.filter((each) => each.name === name).length]),
  );
}

/** A check that is skipped, cancelled, pending or missing neither passes nor fails. */
export function assessProgress(explained: CiComment['checks'], head: string, items: readonly ForgeCheck[]): CiProgress {
  const byName = Map.groupBy(
    items.filter((each) => !isMeshCheck(each)),
    ({ name }) => name,
  );
  const [passing, failing, others]: [string[], string[], string[]] = [[], [], []];
  for (const [name, checks] of byName) {
    const count = explained[digestName(name)];
    if (checks.some(isFailedJob)) (count === undefined ? others : failing).push(name);
    else if (
      count !== undefined &&
      checks.length >= count &&
      checks.every(({ conclusion }) => conclusion === 'success')
    )
      passing.push(name);
  }
  const isFixed = passing.length > 0 && passing.length === Object.keys(explained).length;
  return { head, passing, failing, isFixed, others };
}

/** Returns the sentences about what has changed since the explanation; empty if nothing has. */
export function formatProgress({ head, passing, failing, others }: CiProgress, commit: string, redact: Redact): string {
  const list = (names: readonly string[]) => {
    const shown = names
      .toSorted()
      .slice(0, MAX_NAMED)
      .map((name) => renderCode(name, redact));
    return `${shown.join(', ')}${names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : ''}`;
  };
  const where = head === commit ? 'in a re-run' : `on ${head.slice(0, 7)}`;
  const isStillFailing = failing.length > 0 && (head !== commit || passing.length > 0);
  return [
    passing.length > 0 && `**Passed ${where}:** ${list(passing)}.`,
    isStillFailing && `**Still failing on ${head.slice(0, 7)}:** ${list(failing)}.`,
    others.length > 0 && `**Failed on ${head.slice(0, 7)}, and not explained here:** ${list(others)}.`,
  ]
    .filter(Boolean)
    .join(' ');
}

export function formatUpdatedComment(
  { heading, commit }: CiComment,
  news: string,
  text: string,
  isFixed: boolean,
): string {
  const failed = formatFailedCommit(commit);
  const earlier = isFixed ? [`<details><summary>${failed}</summary>`, text, '</details>'] : [failed, text];
  return joinBlocks([heading, news, ...earlier]);
}

/** The names of a large matrix would not fit into a record. */
function digestName(name: string): string {
  return computeDigest([name], 8);
}
