import type { JsonObject } from '#lib/json.ts';
import type { EventData } from '#protocols/events/event.ts';
import type { EventTruncator } from '../../text/truncate.ts';
import { getObject, getObjects, getString } from '../json.ts';
import { hasFailed, isPending } from './conditions.ts';
import { readOwnBranch, readStatusBranch } from './ref.ts';

type Check = NonNullable<EventData['check']>;

/** Normalizes the different forms in which GitHub reports a check. */
const READERS: Readonly<Record<string, (payload: JsonObject) => RawCheck>> = {
  check_run: fromCheckRun,
  check_suite: fromCheckSuite,
  workflow_run: (payload) => fromWorkflow('workflow_run', payload),
  workflow_job: (payload) => fromWorkflow('workflow_job', payload),
  deployment_review: (payload) => fromWorkflow('workflow_run', payload),
  status: fromStatus,
};

export function readCheck(event: string, payload: JsonObject, clip: EventTruncator): Check | undefined {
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

/** A check as in the payload: not truncated, and empty where a value is missing. */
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
  const run = getObject(payload, 'check_run');
  const output = getObject(run, 'output');
  return {
    ...readResult(run),
    name: getString(run, 'name'),
    branch: readOwnBranch(getObject(run, 'check_suite'), payload),
    url: getString(run, 'html_url') || getString(run, 'details_url'),
    summary: [getString(output, 'title'), getString(output, 'summary')].filter((text) => text !== '').join('\n\n'),
  };
}

function fromCheckSuite(payload: JsonObject): RawCheck {
  const suite = getObject(payload, 'check_suite');
  return {
    ...readResult(suite),
    name: getString(getObject(suite, 'app'), 'name'),
    branch: readOwnBranch(suite, payload),
    // A suite has no web page.
    url: getString(suite, 'url'),
    summary: '',
  };
}

/** Reads a run, or one of its jobs, which names the steps that failed. */
function fromWorkflow(part: string, payload: JsonObject): RawCheck {
  const workflow = getObject(payload, part);
  const failed = getObjects(workflow, 'steps').filter((step) => hasFailed(getString(step, 'conclusion')));
  const names = failed.slice(0, 20).map((step) => getString(step, 'name'));
  return {
    ...readResult(workflow),
    name: getString(workflow, 'name'),
    branch: readOwnBranch(workflow, payload),
    url: getString(workflow, 'html_url'),
    summary: names.length > 0 ? `failed steps: ${names.join(', ')}` : getString(workflow, 'display_title'),
  };
}

function fromStatus(payload: JsonObject): RawCheck {
  const state = getString(payload, 'state');
  return {
    name: getString(payload, 'context'),
    status: isPending(payload) ? 'in_progress' : 'completed',
    conclusion: isPending(payload) ? '' : state,
    headSha: getString(payload, 'sha'),
    branch: readStatusBranch(payload),
    url: getString(payload, 'target_url'),
    summary: getString(payload, 'description'),
  };
}

function readResult(part: JsonObject): Pick<RawCheck, 'status' | 'conclusion' | 'headSha'> {
  return {
    status: getString(part, 'status'),
    conclusion: getString(part, 'conclusion'),
    headSha: getString(part, 'head_sha'),
  };
}
