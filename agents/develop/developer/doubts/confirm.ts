import { fileNameOf } from '../../../repository/testing/facts.ts';
import type { TestSuite } from '../../../repository/testing/suite.ts';
import { selectAffectedSuites } from '../../../repository/testing/suites.ts';
import type { UnconfirmedLines } from '../state.ts';
import { runSuite, type TestPlan, type WorkbenchParts, writeFiles } from '../workbench.ts';
import type { ChangedFile } from './doubted-files.ts';

/** No language accepts this line, whichever brackets are open before it. */
const INVALID_LINE = ')]} deliberately invalid )]}';
/** A compiler skips the code of a branch that the preprocessor does not take. */
const DIRECTIVE = /^\s*#\s*(?:if|el|endif)/;
/** Each costs a run of a suite, although most fail early. */
const MAX_PROBES = 8;

/**
 * Returns the doubted lines that the tests do not confirm. A suite also passes if it never loads a file, so it confirms
 * lines only if it passed with them, and fails in their file when an invalid line is inserted there.
 * @param changed all files of the change
 * @param plan has only the suites that passed
 */
export async function findUnconfirmed(
  files: readonly ChangedFile[],
  changed: ReadonlyMap<string, string | null>,
  plan: TestPlan,
  parts: Pick<WorkbenchParts, 'workspace' | 'redact'>,
): Promise<UnconfirmedLines[]> {
  let probes = 0;
  const isNoticed = async (path: string, text: string, suites: readonly TestSuite[]): Promise<boolean> => {
    for (const suite of suites) {
      if (probes >= MAX_PROBES || plan.signal.aborted) break;
      probes += 1;
      await writeFiles(new Map(changed).set(path, text), parts.workspace);
      const { report, output } = await runSuite(suite, plan, parts);
      // A flaky test fails too, but does not name the file.
      if (report.exitCode && output.includes(fileNameOf(path))) return true;
    }
    return false;
  };
  const unconfirmed = new Map<string, UnconfirmedLines>();
  for (const { path, text, doubts } of files.filter(({ doubts }) => doubts.length > 0)) {
    const lines = text.split('\n');
    const directives = lines.flatMap((line, index) => (DIRECTIVE.test(line) ? index : []));
    const branches = Map.groupBy(doubts, ({ endLine }) => directives.findLast((index) => index < endLine - 1));
    for (const group of branches.values()) {
      // A shell parses a script only as far as it runs it, so the last line stands for those before it.
      const last = group.reduce((max, { endLine }) => Math.max(max, endLine), 1);
      const broken = lines.toSpliced(last - 1, 0, INVALID_LINE).join('\n');
      if (await isNoticed(path, broken, selectAffectedSuites(plan.suites, [path]))) continue;
      for (const { line, endLine } of group) unconfirmed.set(`${line} ${endLine} ${path}`, { path, line, endLine });
    }
  }
  return [...unconfirmed.values()];
}
