// Nothing of a repository may reach a model or a service past the gate in agents/context/gate/ (T17). A file that reads
// a repository's text must be listed here, so that its author and its reviewer decide on which side it stands.

/** Calls of the ports that return the text of files, patches or logs. */
const READ =
  /(?<!Buffer|Intl|\.\.)\.(?:file|changedFiles|compare|checkOutput|grep|readFiles|lineHistory|baseFiles)(?:\?\.)?\(|\b(?:sources\.files|workspace\.(?:diff|listChanges))\(|\b(?:createFileReader|diffCommits|readCommitFile)\(/g;
/** Ways to a port that is not behind the gate. */
const BYPASS = /\bbypassGate\(|\bparts\.(?:forge|git)\??\.(?:file|changedFiles|compare|grep|readFiles|lineHistory)\(/g;

const CHECKED = ['agents/', 'operator/', 'roles/', 'daemon/'];

/** These read only through the ports of a `ToolContext`, or through ports that they wrap in the gate. */
const GATED = [
  'agents/context/task/fork-files.ts',
  'agents/context/task/gate-view.ts',
  'agents/context/task/marked-files.ts',
  'agents/context/task/named-paths.ts',
  'agents/context/task/reviewed-paths.ts',
  'agents/develop/developer/conventions/brief.ts',
  'agents/investigate/code/read-range.ts',
  'agents/investigate/runbook.ts',
  'agents/repository/briefing/review-rules.ts',
  'agents/repository/code/',
  'agents/repository/diff/changed-files.ts',
  'agents/repository/diff/hunk-places.ts',
  'agents/repository/diff/scope.ts',
  'agents/repository/diff/shareable-change.ts',
  'agents/repository/file-reader.ts',
  'agents/review/check/check-findings.ts',
  'agents/review/default-workflow/service-step.ts',
  'agents/review/note.ts',
  'agents/runtime/tools/activity/',
  'agents/runtime/tools/files/',
  'agents/runtime/tools/write-tools.ts',
  'agents/services/request.ts',
];

/** These read past the gate, for this reason. */
const UNGATED: Readonly<Record<string, string>> = {
  'agents/context/gate/': 'is the gate',
  'agents/context/settings/': 'reads the settings that the gate obeys',
  'agents/context/task/key-mask.ts': 'reads keys to mask them in logs',
  'agents/develop/checks/failed-checks.ts': 'reads logs, and applies the file rules and the mask of keys',
  'agents/develop/developer/begin-review.ts': 'uses only paths',
  'agents/develop/developer/context.ts': 'reads a workspace; prompts apply the file rules',
  'agents/develop/developer/developer.ts': 'traces the paths of guidelines, and compares the syntax of files',
  'agents/develop/developer/fix/offer.ts': 'validates suggestions',
  'agents/develop/developer/fix/proven-tests.ts': 'compares tests with their proofs',
  'agents/develop/developer/prompts/pull-code.ts': 'reads a workspace, and applies the file rules',
  'agents/develop/developer/pull/base-merge.ts': 'merges files, which must stay unmasked',
  'agents/develop/developer/tools/work-context.ts': 'makes a view that the tools wrap in the gate',
  'agents/develop/developer/workbench.ts': 'applies edits to files, which must stay unmasked',
  'agents/proof/checkout.ts': 'reads a workspace; its prompt applies the file rules',
  'agents/proof/mesh/workflow.ts': 'validates suggestions',
  'agents/repository/briefing/briefing.ts': 'keeps a cache for each forge',
  'agents/repository/briefing/guidelines.ts': 'lists excluded guidelines, and reads only the others',
  'agents/repository/briefing/rule-paths.ts': 'traces the paths of guidelines',
  'agents/review/merge-check/commit-verdict.ts': 'uses only paths',
  'agents/review/publishing/posted-comments.ts': 'validates suggestions',
  'agents/runs/handlers/generation.ts': 'uses only paths',
  'agents/runs/handlers/verify-run.ts': 'compares files before and after a run',
  'agents/runs/hidden-files.ts': 'reads the marks of generated files',
  'agents/runtime/outputs/release/revert-change.ts': 'uses only paths',
  'agents/runtime/rules/offline-answer.ts': 'runs the fixed rules, which must see committed keys',
  'agents/runtime/tools/code-search.ts': 'builds an index of readable, masked files',
  'daemon/adapters/': 'implements the ports',
  'daemon/commands/backtest/exclusions.ts': 'passes the diffs for the judge through the gate',
  'daemon/commands/review/checkout/': 'presents a checkout as a forge',
  'daemon/commands/review/findings.ts': 'quotes masked lines to the user',
  'daemon/commands/review/proof/prove-findings.ts': 'validates suggestions',
  'daemon/commands/review/reuse/earlier-results.ts': 'moves the lines of saved findings',
  'daemon/commands/review/review.ts': 'measures the change',
  'daemon/node/forges/join-platforms.ts': 'joins the ports of several forges',
  'operator/results/code-quotes.ts': 'quotes masked lines to the user',
};

const FIX =
  'reads a repository: use the forge or git of a ToolContext, and list the file in scripts/check/layers/gate.ts';
const BYPASS_FIX =
  'reads a repository past the gate: use the forge or git of a ToolContext, or give the reason in scripts/check/layers/gate.ts';

/** Returns a message for each place in a file that may bypass the gate. */
export function findUngatedReads(file: string, text: string): string[] {
  const isIn = (paths: readonly string[]) => paths.some((path) => file.startsWith(path));
  if (!isIn(CHECKED) || isIn(Object.keys(UNGATED))) return [];
  const [pattern, fix] = isIn(GATED) ? [BYPASS, BYPASS_FIX] : [new RegExp(`${BYPASS.source}|${READ.source}`, 'g'), FIX];
  return [...text.matchAll(pattern)].map(({ index }) => `${file}:${text.slice(0, index).split('\n').length} ${fix}`);
}
