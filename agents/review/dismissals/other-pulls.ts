import type { CarriedDismissal } from '#protocols/work/dismissal.ts';
import { rangeRows } from '#roles/replica/tables/rows.ts';
import { detectLanguage } from '#roles/text/diff/language.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import type { ReadFile } from '../../repository/file-reader.ts';
import { readPublished } from '../publishing/published.ts';
import { hasAllRecords, loadPullRecords } from '../pull-records.ts';
import { createLineMapper } from '../remarks/follow-line.ts';
import { collectRemarks, type DismissedRemark, isDismissedRemark, type Remark } from '../remarks/remarks.ts';
import { collectAllRemarks } from '../remarks/restore-remarks.ts';
import { isSameProblem } from '../remarks/same-problem.ts';
import { getSubjectNumber, getSubjectRepository } from '../tables/pulls.ts';
import { isWorse } from './dismissed.ts';

type LocatedFinding = Pick<Remark, 'id' | 'head' | 'path' | 'line' | 'severity' | 'isWish' | 'title' | 'detail'>;

/** Each pull request whose records have expired costs requests to the forge. */
const MAX_DISMISSING_PULLS = 30;

/** Returns the dismissals on other pull requests of the repository that cover these remarks, whose code is unchanged. */
export async function findCarriedDismissals(
  remarks: readonly LocatedFinding[],
  read: ReadFile,
  step: StepContext,
): Promise<CarriedDismissal[]> {
  const carried = new Map<string, CarriedDismissal>();
  for (const subject of await listDismissingPulls(remarks, step)) {
    for (const source of await loadDismissedRemarks(subject, step)) {
      for (const remark of remarks) {
        if (carried.has(remark.id) || !(await isCoveredBy(source, remark, read))) continue;
        const dismissal = { ...source.dismissal, pull: getSubjectNumber(subject) };
        const known = { severity: source.severity, isWish: source.isWish };
        carried.set(remark.id, { remark: remark.id, dismissal, known });
      }
    }
  }
  return [...carried.values()];
}

/** Uses the counted outcomes, which outlive the records. They name no file, but its language. */
async function listDismissingPulls(
  remarks: readonly LocatedFinding[],
  { task, parts }: StepContext,
): Promise<string[]> {
  const own = task.event.subject;
  const languages = new Set(remarks.flatMap(({ path }) => (path ? (detectLanguage(path) ?? '') : [])));
  if (languages.size === 0) return [];
  const subjects = (await rangeRows(parts.tables, 'remarks', { prefix: `${getSubjectRepository(own)}#` }))
    .map(([, { remark }]) => remark)
    .filter(({ subject, language }) => subject !== own && languages.has(language))
    .filter(({ outcomes }) => outcomes.includes('resolved') || outcomes.includes('withdrawn'))
    .sort((a, b) => b.since - a.since)
    .map(({ subject }) => subject);
  return [...new Set(subjects)].slice(0, MAX_DISMISSING_PULLS);
}

async function loadDismissedRemarks(subject: string, step: StepContext): Promise<readonly DismissedRemark[]> {
  const { task, toolContext, parts } = step;
  const { repository, signal, redact } = toolContext;
  const { reviews, verdicts } = await loadPullRecords(subject, parts);
  const restore = async () => {
    const at = { repository, number: getSubjectNumber(subject) };
    const published = await readPublished(at, { ...task.event, subject, kind: 'pr_updated' }, parts.threads, signal);
    return collectAllRemarks(reviews, published, { head: '', verdicts, redact });
  };
  const remarks = (await hasAllRecords(subject, parts)) ? collectRemarks(reviews, [], verdicts) : await restore();
  // Only the original counts, because a person may have taken it back.
  const originals = remarks
    .filter(isDismissedRemark)
    .filter(({ head, dismissal }) => head !== '' && dismissal.pull === undefined);
  // A mesh that was restored from a backup has forgotten which threads it resolved itself, after a fix.
  const ownLogin = originals.length === 0 ? undefined : await parts.threads?.ownLogin?.(repository);
  return originals.filter(({ dismissal }) => dismissal.how !== 'resolved' || dismissal.by !== ownLogin);
}

/** A remark without a line is about its whole file. A file that cannot be read counts as changed. */
async function isCoveredBy(source: LocatedFinding, remark: LocatedFinding, read: ReadFile): Promise<boolean> {
  const { path, line } = source;
  if (path === undefined || path !== remark.path || isWorse(remark, source) || !isSameProblem(source, remark))
    return false;
  const [before, after] = [await read({ path, ref: source.head }), await read({ path, ref: remark.head })];
  if (before === undefined || after === undefined) return false;
  if (line === undefined) return remark.line === undefined && before === after;
  const mapping = createLineMapper(before, after)(line);
  return mapping?.isSame === true && mapping.from === remark.line;
}
