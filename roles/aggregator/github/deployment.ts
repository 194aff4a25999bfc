import type { EventData } from '../../../protocols/event.ts';
import type { Clip } from '../../text/clip.ts';
import { flagAt, type JsonObject, objectAt, textAt } from '../json.ts';

type Deployment = NonNullable<EventData['deployment']>;

/** A deployment as in the payload: not cut, and empty where a value is missing. */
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

export function readDeployment(event: string, payload: JsonObject, clip: Clip): Deployment | undefined {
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
  const deployment = objectAt(payload, 'deployment');
  return flagAt(deployment, 'production_environment') || /^production$/i.test(environmentOf(payload));
}

/** Names that hosting services give to environments of a single pull request, often without setting the flag. */
const PREVIEW = /\bpreview\b|^(?:pr|pull)[-_/ ]?\d+\b/i;

/** True if the environment exists for one change only. */
export function isPreview(payload: JsonObject): boolean {
  const deployment = objectAt(payload, 'deployment');
  return flagAt(deployment, 'transient_environment') || PREVIEW.test(environmentOf(payload));
}

function environmentOf(payload: JsonObject): string {
  const parts = [objectAt(payload, 'deployment_status'), objectAt(payload, 'deployment'), payload];
  return parts.map((part) => textAt(part, 'environment')).find((name) => name !== '') ?? '';
}

function fromDeployment(payload: JsonObject): RawDeployment {
  const deployment = objectAt(payload, 'deployment');
  const status = objectAt(payload, 'deployment_status');
  return {
    environment: environmentOf(payload),
    production: flagAt(deployment, 'production_environment'),
    state: textAt(status, 'state'),
    description: textAt(status, 'description') || textAt(deployment, 'description'),
    ref: textAt(deployment, 'ref'),
    sha: textAt(deployment, 'sha'),
    url: textAt(status, 'environment_url') || textAt(status, 'target_url'),
  };
}

/** A request to approve a workflow's deployment, or the answer to it. */
function fromReview(payload: JsonObject): RawDeployment {
  const run = objectAt(payload, 'workflow_run');
  return {
    environment: textAt(payload, 'environment') || textAt(objectAt(payload, 'workflow_job_run'), 'environment'),
    state: textAt(payload, 'action'),
    description: textAt(payload, 'comment'),
    ref: textAt(run, 'head_branch'),
    sha: textAt(run, 'head_sha'),
    url: textAt(run, 'html_url'),
  };
}

function fromPageBuild(payload: JsonObject): RawDeployment {
  const build = objectAt(payload, 'build');
  return {
    // The name that GitHub itself uses for this environment in deployments.
    environment: 'github-pages',
    state: textAt(build, 'status'),
    description: textAt(objectAt(build, 'error'), 'message'),
    ref: '',
    sha: textAt(build, 'commit'),
    url: textAt(build, 'url'),
  };
}
