import type { FactRule, LineFinding, NewLine } from './change.ts';
import { type ActionsWorkflow, isWorkflow, parseWorkflow, type WorkflowStep } from './workflow.ts';

/** Finds new workflow permissions, and new ways for untrusted users to abuse them. */
export const findWorkflowFacts: FactRule = (change, lines) =>
  change.files.filter(isWorkflow).flatMap((file) => {
    const workflow = parseWorkflow(file, change);
    if (workflow === undefined) return [];
    const added = lines.of(file);
    return [
      ...findUntrustedCheckouts(workflow, added),
      ...findScriptInjections(workflow, added),
      ...findWritePermissions(workflow, added),
    ];
  });

type Path = readonly PropertyKey[];

function listSteps({
  jobs,
}: ActionsWorkflow): { readonly step: WorkflowStep; readonly conditions: string; readonly path: Path }[] {
  return Object.entries(jobs).flatMap(([name, job]) =>
    job.steps.map((step, at) => ({ step, conditions: `${job.if} ${step.if}`, path: ['jobs', name, 'steps', at] })),
  );
}

const UNTRUSTED_HEAD = /github\.event\.pull_request\.head\.|github\.head_ref|refs\/pull\//;
/** Conditions that may admit only some pull requests. */
const GUARD_CONDITION = /fork|repo|association|label|actor|user|login|author/;

/** https://docs.github.com/actions/reference/security/secure-use#mitigating-the-risks-of-untrusted-code-checkout */
function findUntrustedCheckouts(workflow: ActionsWorkflow, added: readonly NewLine[]): LineFinding[] {
  if (!workflow.on.includes('pull_request_target')) return [];
  return listSteps(workflow).flatMap(({ step, conditions, path }) => {
    const from = [step.with.ref, step.with.repository].filter((each) => typeof each === 'string').join(' ');
    if (!/^actions\/checkout(?:@|$)/.test(step.uses) || !UNTRUSTED_HEAD.test(from) || GUARD_CONDITION.test(conditions))
      return [];
    const paths = [
      [...path, 'with', 'ref'],
      [...path, 'with', 'repository'],
      [...path, 'uses'],
    ];
    const lines = [...paths.map(workflow.lineOf), ...findTriggerLines(workflow)];
    const line = lines.find((each) => added.some((one) => one.line === each));
    if (line === undefined) return [];
    return [
      {
        severity: 'high',
        title: 'Checkout of untrusted code in a `pull_request_target` workflow',
        detail:
          'This workflow has access to repository secrets even for pull requests from forks, so any checked-out code that it runs can steal them. Use `pull_request`, or do not check out the pull request head.',
        where: workflow.path,
        line,
      },
    ];
  });
}

function findTriggerLines({ text }: ActionsWorkflow): number[] {
  return text.split('\n').flatMap((each, at) => (/^[^#]*\bpull_request_target\b/.test(each) ? [at + 1] : []));
}

/** Events with which users without write permission can trigger a workflow or pass text to it. */
const UNTRUSTED_TRIGGER = /^(?:pull_request|issue|discussion)/;
/** https://docs.github.com/actions/concepts/security/script-injections */
const UNTRUSTED_EXPRESSION =
  /\$\{\{\s*(github\.(?:head_ref|event\.(?:(?:issue|pull_request|discussion)\.(?:title|body)|(?:comment|review|review_comment)\.body|pull_request\.head\.(?:ref|label))))\s*(?:\|\|[^}]*)?\}\}/g;

/** `github.event.pull_request.title` → `Script injection through the pull request title`. */
export function formatInjectionTitle(expression: string): string {
  const value = /\.head[._]/.test(expression)
    ? 'branch name'
    : expression.replace('github.event.', '').replaceAll(/[._]/g, ' ');
  return `Script injection through the ${value}`;
}

function findScriptInjections(workflow: ActionsWorkflow, added: readonly NewLine[]): LineFinding[] {
  if (!workflow.on.some((event) => UNTRUSTED_TRIGGER.test(event))) return [];
  return listSteps(workflow).flatMap(({ step, conditions, path }) => {
    if (GUARD_CONDITION.test(conditions)) return [];
    const isScript = /^actions\/github-script(?:@|$)/.test(step.uses) && typeof step.with.script === 'string';
    const [script, at] = isScript
      ? [String(step.with.script), [...path, 'with', 'script']]
      : [step.run, [...path, 'run']];
    const [found] = script.matchAll(UNTRUSTED_EXPRESSION);
    if (found === undefined) return [];
    const first = workflow.lineOf(at);
    const last = first + script.split('\n').length;
    const addedLine = added.find(({ text, line }) => line >= first && line <= last && text.includes(found[0]));
    if (addedLine === undefined) return [];
    return [
      {
        severity: 'high',
        title: formatInjectionTitle(found[1] ?? ''),
        detail: `Anybody who controls \`${found[1]}\` can inject commands into this script. Pass the value through an environment variable in \`env\` instead.`,
        where: workflow.path,
        line: addedLine.line,
      },
    ];
  });
}

/** A single scope is not reported: many workflows need one, and a rule cannot tell which. */
function findWritePermissions(workflow: ActionsWorkflow, added: readonly NewLine[]): LineFinding[] {
  const paths: Path[] = [['permissions'], ...Object.keys(workflow.jobs).map((name) => ['jobs', name, 'permissions'])];
  return paths.flatMap((path) => {
    const [, name] = path;
    const scopes = name === undefined ? workflow.permissions : workflow.jobs[String(name)]?.permissions;
    const line = workflow.lineOf(path);
    if (scopes !== 'write-all' || !added.some((each) => each.line === line)) return [];
    const detail =
      'Every action in the workflow can use this token. Grant the permission only to the job that needs it.';
    return [
      {
        severity: 'medium',
        title: 'Workflow token has write access to everything',
        detail,
        where: workflow.path,
        line,
      },
    ];
  });
}
