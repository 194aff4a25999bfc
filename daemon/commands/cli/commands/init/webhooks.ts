import { randomBytes } from 'node:crypto';
import { errorMessage, hasCategory } from '#protocols/errors.ts';
import type { ForgeSetup } from '#roles/ports/forge/forge-setup.ts';
import { findWebhookGaps } from '../../../../adapters/forges/github/setup/webhook-gaps.ts';
import type { Secret } from '../../../../node/config/secret.ts';
import type { InitContext } from './context.ts';
import type { ForgeKind, ForgePlan } from './forge-plan.ts';

interface WebhookSecret {
  readonly secret: Secret;
  /** The secret was just created, so no existing webhook has it. */
  readonly isNew: boolean;
}

/** Returns the secret with which the node verifies a forge's webhooks, and creates one if there is none. */
export async function ensureWebhookSecret(
  context: InitContext,
  forge: ForgeKind,
  value: string = randomBytes(32).toString('hex'),
): Promise<WebhookSecret> {
  const { files } = context;
  const key = `ingest.${forge}.secrets`;
  const [ref] = (await files.load()).settings.ingest[forge].secrets;
  if (ref !== undefined) return { secret: await files.readSecret(key, ref, 'text'), isNew: false };
  await files.save({ [key]: [await files.saveSecret(`${forge}-webhook-secret`, value)] });
  return { ...(await ensureWebhookSecret(context, forge)), isNew: true };
}

/** Adds a webhook to this node to each repository. Without a URL, only checks that there is one. */
export async function setUpWebhooks(context: InitContext, plan: ForgePlan, setup: ForgeSetup): Promise<void> {
  const { path } = (await context.files.load()).settings.ingest[plan.forge];
  const wanted = { ...(await ensureWebhookSecret(context, plan.forge)), url: plan.webhookUrl, path };
  for (const repository of plan.repositories) {
    try {
      await setUpWebhook(context, plan, setup, repository, wanted);
    } catch (error) {
      // GitHub responds with 404 if the token may not see webhooks.
      if (!hasCategory(error, 'forbidden') && !hasCategory(error, 'not-found')) throw error;
      context.checklist.fail(
        `The token has no permission to manage the webhooks of ${repository}: ${errorMessage(error)}`,
        'Make the token’s account an administrator of the repository and run the command again, or use --poll instead of a webhook URL.',
        `Or add the webhook at ${plan.siteUrl}/${repository}/settings/hooks: all events, as JSON,`,
        `to ${wanted.url ?? `this node’s ${path}`}, with the secret in ${wanted.secret.origin}`,
      );
    }
  }
}

async function setUpWebhook(
  { checklist }: InitContext,
  { forge, polls }: ForgePlan,
  setup: ForgeSetup,
  repository: string,
  { url, path, secret, isNew }: WebhookSecret & { readonly url: string | undefined; readonly path: string },
): Promise<void> {
  const hooks = (await setup.listWebhooks(repository)).filter((hook) => hook.url.endsWith(path));
  const own = hooks.find((hook) => hook.url === (url ?? hook.url));
  if (own !== undefined && !isNew) {
    if (!own.isActive)
      checklist.fail(`The webhook of ${repository} is disabled`, 'Activate it in the repository’s settings.');
    else if (own.missingEvents.length > 0)
      checklist.fail(
        `The webhook of ${repository} is not subscribed to these events: ${own.missingEvents.join(', ')}`,
        'Select them in the repository’s settings.',
      );
    else checklist.tick(`${repository} has a webhook to ${own.url}`);
    const gaps = forge === 'github' ? findWebhookGaps(`The webhook of ${repository}`, own.events, polls) : [];
    for (const { problem, fix } of gaps) checklist.warn(problem, fix);
    return;
  }
  if (url === undefined) return checklist.fail(`${repository} has no webhook`, 'Add --webhook-url URL, or --poll.');
  // Gitea cannot change the secret of a webhook.
  if (own !== undefined) await setup.removeWebhook(repository, own.id);
  await setup.addWebhook(repository, { url, secret: secret.reveal() });
  checklist.tickChange(`${own ? 'Replaced the' : 'Added a'} webhook from ${repository} to ${url}`);
  for (const other of hooks.filter((hook) => hook !== own))
    checklist.warn(`${repository} also has a webhook to ${other.url}`, 'Remove it if that is an old URL of this node.');
}
