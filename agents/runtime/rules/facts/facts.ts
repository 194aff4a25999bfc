import { flatMapInTurns } from '#lib/turns.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { bySeverityDesc } from '../signal.ts';
import { type ChangeUnderReview, type FactRule, type LineFinding, NewLines } from './change.ts';
import { findCodeFacts } from './code.ts';
import { findDependencyFacts, findLockFiles } from './dependencies.ts';
import { findLeftoverFacts } from './leftovers.ts';
import { findMigrationFacts } from './migrations.ts';
import { findSecretFacts } from './secrets.ts';
import { findUnpinnedFacts } from './unpinned.ts';
import { isWorkflow } from './workflow.ts';
import { findWorkflowFacts } from './workflows.ts';

/** Rules by topic. */
const RULES = {
  secrets: findSecretFacts,
  workflows: findWorkflowFacts,
  unpinned: findUnpinnedFacts,
  dependencies: findDependencyFacts,
  migrations: findMigrationFacts,
  leftBehind: findLeftoverFacts,
  code: findCodeFacts,
} as const satisfies Readonly<Record<string, FactRule>>;
export type FactTopic = keyof typeof RULES;
export const ALL_FACT_TOPICS = Object.keys(RULES) as readonly FactTopic[];

/** The other rules judge each file by itself. */
const CROSS_FILE_TOPICS: readonly FactTopic[] = ['dependencies', 'migrations'];

/** Whether one of these rules looks at the paths of unchanged files. */
export function needsPaths(topics: readonly FactTopic[]): boolean {
  return topics.some((each) => CROSS_FILE_TOPICS.includes(each));
}

/** More than people would read. */
const MAX_FACTS = 20;

/** Returns what is certain about a change without understanding it, the most severe first. */
export async function findFacts(
  change: ChangeUnderReview,
  topics: readonly FactTopic[] = ALL_FACT_TOPICS,
): Promise<readonly LineFinding[]> {
  const lines = await NewLines.load(change.files);
  const apply = (selected: readonly FactTopic[], files: readonly ChangedFile[]) =>
    flatMapInTurns(selected, (topic) => RULES[topic]({ ...change, files }, lines).map((fact) => ({ topic, fact })));
  const crossFile = topics.filter((each) => CROSS_FILE_TOPICS.includes(each));
  const perFile = topics.filter((each) => !crossFile.includes(each));
  const found = await flatMapInTurns(change.files, (file) => apply(perFile, [file]));
  return [...found, ...(await apply(crossFile, change.files))]
    .sort((a, b) => bySeverityDesc(a.fact, b.fact) || topics.indexOf(a.topic) - topics.indexOf(b.topic))
    .slice(0, MAX_FACTS)
    .map(({ fact }) => fact);
}

const MAX_FULL_TEXTS = 20;

/** Returns the files to read in full: a diff shows neither when a workflow runs nor an unchanged lock file. */
export function selectFullTextFiles(files: readonly ChangedFile[], paths: readonly string[]): readonly string[] {
  const wanted = files.flatMap((file) => {
    if (isWorkflow(file)) return [file.path];
    const locks = file.status === 'removed' ? [] : findLockFiles(file, paths);
    return locks.length === 0 ? [] : [file.path, ...locks];
  });
  return [...new Set(wanted)].slice(0, MAX_FULL_TEXTS);
}
