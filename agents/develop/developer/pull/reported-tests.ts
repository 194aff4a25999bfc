import * as z from 'zod';
import { computeDigest } from '#protocols/ids.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import { loadSubjectActions } from '#roles/replica/queries/subject-actions.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { renderCode } from '../../../context/markdown/outgoing.ts';
import { joinBlocks } from '../../../context/markdown/result-comment.ts';
import type { AgentParts } from '../../../context/task/agent-parts.ts';
import { countNewSkips } from '../../../repository/testing/skipped.ts';
import { formatTestReport, formatTestSetup, formatTestTable } from '../../../repository/testing/summary.ts';
import { withNumber } from '../../tables/issue-plan.ts';
import { recordAction } from '../../tables/record-action.ts';
import { formatUnconfirmed } from '../doubts/texts.ts';
import type { DeveloperState } from '../state.ts';

/** A commit of a pull request. */
interface TestedCommit {
  readonly number: number;
  readonly sha: string;
}

/** The test results that were posted for a commit, as digests of their two parts. */
const REPORT = {
  type: 'tests-reported',
  schema: z.object({ number: z.int(), sha: z.string(), at: z.number(), table: z.string(), setup: z.string() }),
};
type Report = z.infer<typeof REPORT.schema>;

/** Records the results that were posted, so that later replies need not repeat them. */
export async function recordReportedTests(
  commit: TestedCommit,
  state: DeveloperState,
  work: TaskContext,
  parts: AgentParts,
): Promise<void> {
  const payload = { ...commit, at: Date.parse(work.event.time), ...digestResults(state, parts.redact) };
  await recordAction({ type: REPORT.type, name: 'tests', payload }, work, parts);
}

/** Describes the test results of a later commit. One line replaces each part that has not changed. */
export async function formatChangedTests(
  commit: TestedCommit,
  state: DeveloperState,
  work: TaskContext,
  parts: AgentParts,
): Promise<string> {
  const { redact } = parts;
  const { tests = [], lacking = [] } = state;
  const reports = await loadEarlierReports(commit, state, work, parts);
  const digests = digestResults(state, redact);
  // The first of the latest equal reports has the full text.
  const findShown = (part: keyof typeof digests) => {
    const shown = reports[reports.findLastIndex((each) => each[part] !== digests[part]) + 1];
    return shown && renderCode(shown.sha.slice(0, 7), redact);
  };
  const [tableOf, setupOf] = [findShown('table'), findShown('setup')];
  const unconfirmed = formatUnconfirmed(state, redact);
  // A warning is about this commit, so it is never omitted.
  const hasWarning = tests.length === 0 || unconfirmed !== '' || countNewSkips(tests) > 0;
  const results = tests.map(({ after }) => formatTestReport(after, redact)).join('; ');
  const setup = formatTestSetup(tests, lacking, redact);
  return joinBlocks([
    tableOf === undefined || hasWarning
      ? formatTestTable(tests, redact, false, unconfirmed)
      : `The test results are the same as for commit ${tableOf} (${results}).`,
    setupOf === undefined || setup === ''
      ? setup
      : `The notes on the test environment of commit ${setupOf} still apply.`,
  ]);
}

/** Oldest first. The tasks for an issue record under its subject. */
async function loadEarlierReports(
  { number, sha }: TestedCommit,
  { issue }: DeveloperState,
  { event }: TaskContext,
  { tables }: AgentParts,
): Promise<Report[]> {
  const subjects = [...new Set([issue.number, number])].map((each) => withNumber(event.subject, each));
  const reports = await Array.fromAsync(subjects, (subject) => loadSubjectActions(subject, REPORT, tables));
  return reports
    .flat()
    .filter((each) => each.number === number && each.sha !== sha)
    .sort((a, b) => a.at - b.at);
}

/** Ignores the column "Before", which for a later commit shows the previous one. */
function digestResults({ tests = [], lacking = [] }: DeveloperState, redact: Redact): Pick<Report, 'table' | 'setup'> {
  const rows = tests.map(({ folder, command, after }) =>
    JSON.stringify([folder, command, formatTestReport(after, redact), after.failing]),
  );
  return { table: computeDigest(rows, 16), setup: computeDigest([formatTestSetup(tests, lacking, redact)], 16) };
}
