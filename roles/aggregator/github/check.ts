import type { EventData } from '../../../protocols/event.ts';
import type { Clip } from '../../text/clip.ts';
import { type JsonObject, objectAt, objectsAt, textAt } from '../json.ts';
import { hasFailed, isPending } from './conditions.ts';
import { branchOfStatus, ownBranchOf } from './ref.ts';

type Check = NonNullable<EventData['check']>;

/** Reads the different ways in which GitHub reports a check into one form. */
const READERS: Readonly<Record<string, (payload: JsonObject) => RawCheck>> = {
  check_run: fromCheckRun,
  check_suite: fromCheckSuite,
  workflow_run: (payload) => fromWorkflow('workflow_run', payload),
  workflow_job: (payload) => fromWorkflow('workflow_job', payload),
  deployment_review: (payload) => fromWorkflow('workflow_run', payload),
  status: fromStatus,
};

export function readCheck(event: string, payload: JsonObject, clip: Clip): Check | undefined {
  const raw = READERS[event]?.(payload);
  if (raw === undefined) return undefined;
  return {
    name: clip.text(raw.name, 'title', 'check.name'),
    status: clip.text(raw.status, 'name', 'check.status'),
    ...(raw.conclusion !== '' && { conclusion: clip.text(raw.conclusion, 'name', 'check.conclusion') }),
    headSha: clip.text(raw.headSha, 'name', 'check.headSha'),
    ...(raw.branch !== '' && { branch: clip.text(raw.branch, 'name', 'check.branch') }),
    url: clip.text(raw.url, 'url', 'check.url'),
    ...(raw.summary !== '' && { summary: clip.text(raw.summary, 'body', 'check.summary') }),
  };
}

/** A check as in the payload: not cut, and empty where a value is missing. */
interface RawCheck {
  readonly name: string;
  readonly status: string;
  readonly conclusion: string;
  readonly headSha: string;
  readonly branch: string;
  readonly url: string;
  readonly summary: string;
}

function fromCheckRun(payload: JsonObject): RawCheck {
  const run = objectAt(payload, 'check_run');
  const output = objectAt(run, 'output');
  return {
    ...resultOf(run),
    name: textAt(run, 'name'),
    branch: ownBranchOf(objectAt(run, 'check_suite'), payload),
    url: textAt(run, 'html_url') || textAt(run, 'details_url'),
    summary: [textAt(output, 'title'), textAt(output, 'summary')].filter((text) => text !== '').join('\n\n'),
  };
}

function fromCheckSuite(payload: JsonObject): RawCheck {
  const suite = objectAt(payload, 'check_suite');
  return {
    ...resultOf(suite),
    name: textAt(objectAt(suite, 'app'), 'name'),
    branch: ownBranchOf(suite, payload),
    // A suite has no web page.
    url: textAt(suite, 'url'),
    summary: '',
  };
}

/** Reads a run, or one of its jobs, which names the steps that failed. */
function fromWorkflow(part: string, payload: JsonObject): RawCheck {
  const workflow = objectAt(payload, part);
  const failed = objectsAt(workflow, 'steps').filter((step) => hasFailed(textAt(step, 'conclusion')));
  const names = failed.slice(0, 20).map((step) => textAt(step, 'name'));
  return {
    ...resultOf(workflow),
    name: textAt(workflow, 'name'),
    branch: ownBranchOf(workflow, payload),
    url: textAt(workflow, 'html_url'),
    summary: names.length > 0 ? `failed steps: ${names.join(', ')}` : textAt(workflow, 'display_title'),
  };
}

function fromStatus(payload: JsonObject): RawCheck {
  const state = textAt(payload, 'state');
  return {
    name: textAt(payload, 'context'),
    status: isPending(payload) ? 'in_progress' : 'completed',
    conclusion: isPending(payload) ? '' : state,
    headSha: textAt(payload, 'sha'),
    branch: branchOfStatus(payload),
    url: textAt(payload, 'target_url'),
    summary: textAt(payload, 'description'),
  };
}

function resultOf(part: JsonObject): Pick<RawCheck, 'status' | 'conclusion' | 'headSha'> {
  return {
    status: textAt(part, 'status'),
    conclusion: textAt(part, 'conclusion'),
    headSha: textAt(part, 'head_sha'),
  };
}
