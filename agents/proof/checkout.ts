import type { ChangedFile, ForgePullRequest, Listing } from '#roles/ports/forge/forge.ts';
import type { Model } from '#roles/ports/models/model.ts';
import { loadFileRules } from '../context/gate/file-rules.ts';
import { gateFiles, readRawFile } from '../context/gate/gate-workspace.ts';
import { loadSettingsWithProblems } from '../context/settings/repository-settings.ts';
import type { AgentParts } from '../context/task/agent-parts.ts';
import type { StepContext } from '../context/task/step-context.ts';
import { loadRepositoryFacts } from '../develop/developer/context.ts';
import type { WorkbenchParts } from '../develop/developer/workbench.ts';
import type { RepositoryFacts } from '../repository/testing/facts.ts';
import type { TestSuite } from '../repository/testing/suite.ts';
import { detectTestSuites } from '../repository/testing/suites.ts';
import { viewCommit } from '../runtime/tools/files/view-files.ts';

/** Pinned to the head and the base of the change, with a workspace at the head. */
export type ProofStep = StepContext<
  AgentParts &
    WorkbenchParts & {
      readonly model: Model;
      /** What the author intended. */
      readonly pull: Pick<ForgePullRequest, 'title' | 'body'>;
      onProgress?(text: string): void;
    }
>;

/** Enough to read files and to run tests. */
export type CheckoutStep = StepContext<AgentParts & Pick<WorkbenchParts, 'workspace'>>;

/** The head of the change, without the files that the repository's settings exclude. */
export interface Checkout {
  readonly facts: RepositoryFacts;
  readonly suites: readonly TestSuite[];
  readonly hasSetup: boolean;
  /** What differs from the base. */
  readonly changes: Listing<ChangedFile>;
  isReadable(path: string): boolean;
  /** Returns the unmasked text, which no model may get; undefined if there is no such file. */
  read(path: string): Promise<string | undefined>;
  /** Like `read`, behind the gate. */
  readMasked(path: string): Promise<string | undefined>;
}

export async function loadCheckout(step: CheckoutStep): Promise<Checkout> {
  const { toolContext, parts } = step;
  const rules = await loadFileRules(toolContext);
  const { isReadable } = rules;
  const readable = (await parts.workspace.baseFiles()).filter(({ path }) => isReadable(path));
  const files = new Map(readable.map((file) => [file.path, file]));
  const facts = await loadRepositoryFacts(readable);
  const { tests, setup } = (await loadSettingsWithProblems(toolContext)).settings;
  const { items, cut } = await viewCommit(toolContext).listChanges();
  const changed = items.filter(({ path, previousPath = path }) => isReadable(path) && isReadable(previousPath));
  const texts = new Map<string, Promise<string | undefined>>();
  const read = (path: string) => texts.getOrInsertComputed(path, () => readRawFile(files.get(path)));
  const suites = detectTestSuites(facts, tests);
  const readMasked = gateFiles(readable, rules);
  return { facts, suites, hasSetup: setup.length > 0, changes: { items: changed, cut }, isReadable, read, readMasked };
}
