import type { MeshEvent } from '#protocols/events/event.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { renderCode, renderInline } from '../../../context/markdown/outgoing.ts';
import { toSafeUrl } from '../../../context/markdown/web-address.ts';

export type Deployment = NonNullable<MeshEvent['data']['deployment']>;

/** How a deployment ended, from its GitHub state. https://docs.github.com/rest/deployments/statuses */
export type DeploymentOutcome = 'done' | 'failed' | 'none';

/** `inactive` only means that a newer deployment replaced it. */
const OUTCOMES: Readonly<Record<string, DeploymentOutcome>> = { success: 'done', failure: 'failed', error: 'failed' };

export function classifyDeployment({ state = '' }: Deployment): DeploymentOutcome {
  return OUTCOMES[state] ?? 'none';
}

/**
 * Returns the Markdown notice for the pull requests in a deployment: where to see it, or that it failed. Undefined
 * while the deployment is running.
 */
export function formatDeploymentNotice(deployment: Deployment, redact: Redact): string | undefined {
  const { environment, url, sha, ref, description } = deployment;
  const outcome = classifyDeployment(deployment);
  if (outcome === 'none') return undefined;
  const what = renderCode(sha === '' ? ref : sha.slice(0, 7), redact);
  const where = renderCode(environment === '' ? 'an environment' : environment, redact);
  const page = toSafeUrl(url);
  const details = description === undefined || description === '' ? '' : `\n\n${renderInline(description, redact)}`;
  if (outcome === 'failed') {
    return `**Deployment of ${what} to ${where} failed.**${page === undefined ? '' : ` Log: <${page}>`}${details}`;
  }
  return `**Deployed ${what} to ${where}.**${page === undefined ? '' : ` URL: <${page}>`}${details}`;
}
