import type { JsonObject } from '#lib/json.ts';
import type { EventData } from '#protocols/events/event.ts';
import type { EventTruncator } from '../../text/truncate.ts';
import { getFlag, getObject, getString } from '../json.ts';

type Deployment = NonNullable<EventData['deployment']>;

/** A deployment as in the payload: not truncated, and empty where a value is missing. */
interface RawDeployment {
  readonly environment: string;
  readonly production?: boolean;
  readonly state: string;
  readonly description: string;
  readonly ref: string;
  readonly sha: string;
  readonly url: string;
}

const READERS: Readonly<Record<string, (payload: JsonObject) => RawDeployment>> = {
  deployment: fromDeployment,
  deployment_status: fromDeployment,
  deployment_protection_rule: fromDeployment,
  deployment_review: fromReview,
  page_build: fromPageBuild,
};

export function readDeployment(event: string, payload: JsonObject, clip: EventTruncator): Deployment | undefined {
  const raw = READERS[event]?.(payload);
  if (raw === undefined) return undefined;
  return {
    environment: clip.text(raw.environment, 'name', 'deployment.environment'),
    ...(raw.production === true && { production: true }),
    ...(raw.state !== '' && { state: clip.text(raw.state, 'name', 'deployment.state') }),
    ref: clip.text(raw.ref, 'name', 'deployment.ref'),
    sha: clip.text(raw.sha, 'name', 'deployment.sha'),
    ...(raw.url !== '' && { url: clip.text(raw.url, 'url', 'deployment.url') }),
    ...(raw.description !== '' && { description: clip.text(raw.description, 'message', 'deployment.description') }),
  };
}

/**
 * Tools that create deployments often do not set the flag. By default GitHub treats the environment `production` as
 * one.
 */
export function isProduction(payload: JsonObject): boolean {
  const deployment = getObject(payload, 'deployment');
  return getFlag(deployment, 'production_environment') || /^production$/i.test(readEnvironment(payload));
}

/** Names that hosting services give to environments of a single pull request, often without setting the flag. */
const PREVIEW = /\bpreview\b|^(?:pr|pull)[-_/ ]?\d+\b/i;

/** True if the environment exists for one change only. */
export function isPreview(payload: JsonObject): boolean {
  const deployment = getObject(payload, 'deployment');
  return getFlag(deployment, 'transient_environment') || PREVIEW.test(readEnvironment(payload));
}

function readEnvironment(payload: JsonObject): string {
  const parts = [getObject(payload, 'deployment_status'), getObject(payload, 'deployment'), payload];
  return parts.map((part) => getString(part, 'environment')).find((name) => name !== '') ?? '';
}

function fromDeployment(payload: JsonObject): RawDeployment {
  const deployment = getObject(payload, 'deployment');
  const status = getObject(payload, 'deployment_status');
  return {
    environment: readEnvironment(payload),
    production: getFlag(deployment, 'production_environment'),
    state: getString(status, 'state'),
    description: getString(status, 'description') || getString(deployment, 'description'),
    ref: getString(deployment, 'ref'),
    sha: getString(deployment, 'sha'),
    url: getString(status, 'environment_url') || getString(status, 'target_url'),
  };
}

/** A request to approve a workflow's deployment, or the answer to it. */
function fromReview(payload: JsonObject): RawDeployment {
  const run = getObject(payload, 'workflow_run');
  return {
    environment: getString(payload, 'environment') || getString(getObject(payload, 'workflow_job_run'), 'environment'),
    state: getString(payload, 'action'),
    description: getString(payload, 'comment'),
    ref: getString(run, 'head_branch'),
    sha: getString(run, 'head_sha'),
    url: getString(run, 'html_url'),
  };
}

function fromPageBuild(payload: JsonObject): RawDeployment {
  const build = getObject(payload, 'build');
  return {
    // The name that GitHub itself uses for this environment in deployments.
    environment: 'github-pages',
    state: getString(build, 'status'),
    description: getString(getObject(build, 'error'), 'message'),
    ref: '',
    sha: getString(build, 'commit'),
    url: getString(build, 'url'),
  };
}
