import { type Permissions, WEBHOOK_EVENTS } from './permissions.ts';

// https://docs.github.com/apps/sharing-github-apps/registering-a-github-app-from-a-manifest

export interface AppOwner {
  readonly login: string;
  readonly isOrganisation: boolean;
}

export interface AppRequest {
  readonly siteUrl: string;
  readonly owner: AppOwner;
  readonly permissions: Permissions;
  /** Undefined for a node that polls. */
  readonly webhookUrl: string | undefined;
}

const MAX_NAME_CHARS = 34;

export function buildManifest({ siteUrl, owner, permissions, webhookUrl }: AppRequest, redirectUrl: string): object {
  return {
    name: `mindmesh-${owner.login}`.slice(0, MAX_NAME_CHARS),
    url: `${siteUrl}/${owner.login}`,
    redirect_url: redirectUrl,
    public: false,
    default_permissions: permissions,
    // GitHub rejects events without a webhook, and a webhook without a URL even if it is inactive.
    ...(webhookUrl !== undefined && { hook_attributes: { url: webhookUrl }, default_events: WEBHOOK_EVENTS }),
  };
}

/** Returns the base URL of the settings pages for an account's Apps. */
export function toAppsUrl(siteUrl: string, { login, isOrganisation }: AppOwner): string {
  return `${siteUrl}${isOrganisation ? `/organizations/${login}` : ''}/settings/apps`;
}
