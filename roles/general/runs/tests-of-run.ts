import { messageOf } from '../../../protocols/errors.ts';
import type { BaseFile, Workspace, Workspaces } from '../../ports/workspace.ts';
import { factsOf } from '../agents/developer/context.ts';
import { readFrom } from '../agents/developer/testing/facts.ts';
import { definitionEdited, MOST_SUITES, suitesFor, testSuitesOf } from '../agents/developer/testing/suites.ts';
import { toldTests } from '../agents/developer/testing/summary.ts';
import { baselineOf, compared, runsOfBase, type SuiteRun, withEdited } from '../agents/developer/workbench.ts';
import type { AgentParts } from '../context/agent-parts.ts';
import { placeOf } from '../context/tool-context.ts';
import { repositorySettings } from '../settings/repository-settings.ts';
import type { Given, Outcome } from './outcome.ts';

const ABOUT_TESTS = /\b(?:tests?|tested|specs?|suites?|pytest|jest|vitest|unittest)\b/i;
const OWN_WORD = 'The statements about tests here are the coding agent’s own: mindmesh has not run them.';
/** Failing tests may be named anywhere in the output. */
const LIMITS = { keepBytes: 262_144 };

/**
 * Runs the repository's tests on the commit that a coding agent pushed, and on its target branch for comparison. If
 * this node cannot run them, returns what the agent says about tests, marked as its own statement; empty if it says
 * nothing.
 */
export async function testsOfRun(outcome: Outcome, context: Given, parts: AgentParts): Promise<string> {
  const { left, branch, task } = outcome;
  const word = ABOUT_TESTS.test(`${left.title}\n${left.body}`) ? OWN_WORD : '';
  const { workspaces } = parts;
  // A change of documentation needs no tests.
  if (workspaces === undefined || left.sha === undefined || task.kind === 'docs') return word;
  const key = `${context.assignment.eventId} ${context.assignment.slot}`;
  const { repository } = context.event;
  const opened: Workspace[] = [];
  const open = async (of: Pick<Parameters<Workspaces['open']>[0], 'key' | 'base' | 'baseSha'>) => {
    const workspace = await workspaces.open({ ...of, repository }, context.signal);
    opened.push(workspace);
    return workspace;
  };
  try {
    const before = await open({ key: `${key} before`, base: left.base });
    const after = await open({ key: `${key} after`, base: branch, baseSha: left.sha });
    return await toldOf(before, after, context, parts);
  } catch (error) {
    context.signal.throwIfAborted();
    parts.runtime.log.warn({ repository, problem: messageOf(error) }, 'cannot run the tests of a run');
    return word;
  } finally {
    for (const workspace of opened) await workspace.close();
  }
}

async function toldOf(
  before: Workspace,
  after: Workspace,
  { event, signal }: Given,
  { forge, redact }: AgentParts,
): Promise<string> {
  const [old, files] = [await before.baseFiles(), await after.baseFiles()];
  const { repository, branch } = placeOf(event);
  const { tests } = await repositorySettings({ repository, ...(branch && { branch }), forge, signal });
  const known = testSuitesOf(await factsOf(old), tests);
  const all = known.length > 0 ? known : testSuitesOf(await factsOf(files), tests);
  const changed = changedIn(old, files);
  const suites = suitesFor(all, changed).slice(0, MOST_SUITES);
  const manifests = await textsOf(readFrom(changed), files);
  const plan = { limits: LIMITS, signal };
  const baseline = await baselineOf(suites, plan, { workspace: before, redact });
  const runs: SuiteRun[] = [];
  for (const run of await runsOfBase(suites, plan, { workspace: after, redact })) {
    const read = async (path: string) => old.find((file) => file.path === path)?.read();
    runs.push(withEdited(run, await definitionEdited(run.suite, manifests, read)));
  }
  const { worse, told } = compared(runs, baseline);
  return toldTests(told, [...new Set(runs.flatMap(({ lacking }) => lacking))], redact, worse.length > 0);
}

/** Null for a deleted file. */
async function textsOf(
  paths: ReadonlySet<string>,
  files: readonly BaseFile[],
): Promise<ReadonlyMap<string, string | null>> {
  const texts = new Map<string, string | null>();
  for (const path of paths) texts.set(path, (await files.find((file) => file.path === path)?.read()) ?? null);
  return texts;
}

function changedIn(old: readonly BaseFile[], files: readonly BaseFile[]): readonly string[] {
  const known = new Map(old.map(({ path, hash }) => [path, hash]));
  const there = new Set(files.map(({ path }) => path));
  return [
    ...files.filter(({ path, hash }) => known.get(path) !== hash).map(({ path }) => path),
    ...old.filter(({ path }) => !there.has(path)).map(({ path }) => path),
  ];
}
