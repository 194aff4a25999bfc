import assert from 'node:assert/strict';
import { parse } from 'yaml';
import { readExamples, readPage } from '../../journeys/manual.ts';
import { ACCOUNTS } from '../../support/github-lab/accounts.ts';
import type { GitHubLab } from '../../support/github-lab/lab.ts';

type Variables = Readonly<Record<string, string>>;

export interface Step {
  readonly uses?: string;
  readonly with?: Readonly<Record<string, unknown>>;
  readonly env?: Variables;
}

const PAGE = 'docs/review-in-ci.md';
export const USES = 'OWNER/mindmesh@COMMIT';
export const ACTION_TEXT = readPage('action.yml');
/** The workflows of the manual. */
export const WORKFLOWS = {
  pullRequest: readWorkflow('## GitHub Actions'),
  comment: readWorkflow('### Review on request'),
  codeScanning: readWorkflow('### Code scanning'),
};

function readWorkflow(heading: string): string {
  return readExamples(PAGE, heading).yaml[0] ?? assert.fail(`${heading} has no workflow`);
}

export function findStep(workflow: string): Step {
  const steps = Object.values<{ steps: Step[] }>(parse(workflow).jobs).flatMap((job) => job.steps);
  return (
    steps.find(({ uses }) => uses?.startsWith('OWNER/mindmesh@')) ?? assert.fail('the example does not use the action')
  );
}

/** Returns a token that has only the `permissions` of the workflow. */
export function issueWorkflowToken(lab: GitHubLab, workflow: string): string {
  const permissions = Object.entries<string>(parse(workflow).permissions);
  lab.permissions.workflow = Object.fromEntries(permissions.map(([name, level]) => [name.replace('-', '_'), level]));
  return ACCOUNTS.ci.token;
}

/**
 * Returns the script of the action's review step and its variables, as a runner derives them.
 * @param context the values of expressions; a missing one is empty
 */
export function prepareAction(step: Step, context: Variables): { readonly script: string; readonly env: Variables } {
  const evaluate = (values: object, known: Variables): Variables =>
    Object.fromEntries(
      Object.entries(values).map(([name, value]) => [
        name,
        String(value).replaceAll(/\$\{\{ (\S+) \}\}/g, (_, expression) => known[expression] ?? ''),
      ]),
    );
  const { inputs, runs } = parse(ACTION_TEXT);
  const given = Object.keys(inputs).map((name) => [`inputs.${name}`, step.with?.[name] ?? inputs[name].default ?? '']);
  const known = { ...context, ...evaluate(Object.fromEntries(given), context) };
  const { run, env } = runs.steps.find(({ id }: { id?: string }) => id === 'review');
  assert.doesNotMatch(run, /\$\{\{/);
  const defaults = ['event_name', 'repository', 'server_url', 'sha'].map((name) => [
    `GITHUB_${name.toUpperCase()}`,
    context[`github.${name}`] ?? '',
  ]);
  return {
    script: run,
    env: { ...Object.fromEntries(defaults), ...evaluate(step.env ?? {}, context), ...evaluate(env, known) },
  };
}
