import type { MeshEvent } from '../../../../protocols/event.ts';
import type { Redact } from '../../../text/secrets/redact.ts';
import { code, oneLine } from '../../markdown/outgoing.ts';
import { webAddress } from '../../markdown/web-address.ts';

export type Deployment = NonNullable<MeshEvent['data']['deployment']>;

/** How a deployment ended, by its state at GitHub. https://docs.github.com/rest/deployments/statuses */
export type Ending = 'done' | 'failed' | 'none';

/** `inactive` only means that a newer deployment replaced it. */
const ENDINGS: Readonly<Record<string, Ending>> = { success: 'done', failure: 'failed', error: 'failed' };

export function endingOf({ state = '' }: Deployment): Ending {
  return ENDINGS[state] ?? 'none';
}

/**
 * Returns the Markdown notice for the pull requests in a deployment: where to see it, or that it failed. Undefined
 * while the deployment is running.
 */
export function deploymentNotice(deployment: Deployment, redact?: Redact): string | undefined {
  const { environment, url, sha, ref, description } = deployment;
  const ending = endingOf(deployment);
  if (ending === 'none') return undefined;
  const what = code(sha === '' ? ref : sha.slice(0, 7), redact);
  const where = code(environment === '' ? 'an environment' : environment, redact);
  const page = webAddress(url);
  const said = description === undefined || description === '' ? '' : `\n\n${oneLine(description, redact)}`;
  if (ending === 'failed') {
    return `**Deployment of ${what} to ${where} failed.**${page === undefined ? '' : ` Log: <${page}>`}${said}`;
  }
  return `**Deployed ${what} to ${where}.**${page === undefined ? '' : ` It is at <${page}>`}${said}`;
}
