import { setTimeout as delay } from 'node:timers/promises';
import { errorMessage, hasCode, MeshError } from '#protocols/errors.ts';
import { parseRepositoryName } from '#protocols/repositories/repository-name.ts';
import type { App, AppSetup, NewApp } from '../../../../adapters/forges/github/setup/app-setup.ts';
import { type AppOwner, toAppsUrl } from '../../../../adapters/forges/github/setup/manifest.ts';
import { serveManifest } from '../../../../adapters/forges/github/setup/manifest-server.ts';
import {
  derivePermissions,
  listMissingPermissions,
  type Permissions,
  THREAD_EVENT,
  WEBHOOK_EVENTS,
} from '../../../../adapters/forges/github/setup/permissions.ts';
import { findWebhookGaps } from '../../../../adapters/forges/github/setup/webhook-gaps.ts';
import { openAppSetup } from '../../../offline/setup.ts';
import { isOn, usageError } from '../../args.ts';
import { openBrowser } from '../../browser.ts';
import type { StepState } from './checklist.ts';
import type { InitContext } from './context.ts';
import type { EffectChoice } from './effects.ts';
import type { ForgePlan } from './forge-plan.ts';
import { followRenames } from './renames.ts';
import { ensureWebhookSecret } from './webhooks.ts';

/** The installation page can lag behind the API, and only a browser that is signed in could test it. */
const NEW_APP_PAGE_LAG_MS = 3_000;

/**
 * Creates the App unless the node has one, and waits until it is installed with the permissions of the effects.
 * @returns the plan with the current names of its repositories
 */
export async function connectApp(context: InitContext, plan: ForgePlan, effects: EffectChoice): Promise<ForgePlan> {
  const { files, checklist } = context;
  const { setup, privateKey } = await openConfiguredApp(context, plan);
  if (privateKey === undefined) {
    await createApp(context, plan, effects, setup);
    return connectApp(context, plan, effects);
  }
  const app = await setup.app().catch((cause: unknown) => {
    if (!isAppUnknown(cause)) throw cause;
    const fix = `Save a valid private key of the App in ${privateKey.origin}. If the App was deleted, remove github.app, effects and ingest.poll from ${files.file}, and run this again.`;
    throw new MeshError('setup-failed', { problem: errorMessage(cause), fix }, { cause });
  });
  const page = app.owner ? `${toAppsUrl(plan.siteUrl, app.owner)}/${app.slug}` : app.html_url;
  const needed = derivePermissions(effects.switches);
  await checklist.waitFor('the App’s permissions', async () => {
    const missing = listMissingPermissions(needed, (await setup.app()).permissions);
    if (missing.length === 0)
      return { done: `The App ${app.slug} has the permissions that the enabled effects require` };
    return { blockers: [`Missing permissions: ${missing.join(', ')}`, `Grant them at ${page}/permissions`] };
  });
  const names: string[] = [];
  for (const repository of plan.repositories.length > 0 ? plan.repositories : [undefined]) {
    await checklist.waitFor('the App’s installation', () => checkInstallation(setup, app, needed, repository));
    if (repository !== undefined) names.push(await setup.fetchName(repository));
  }
  const current = await followRenames(context, plan, names);
  // Saved only now: with an effect that GitHub rejects, tasks would end as dead letters.
  await files.save({ ...current.changes, ...effects.changes });
  if (plan.webhookUrl !== undefined || !plan.polls) await setUpAppWebhook(context, plan, setup, page);
  return current;
}

/** Without an App in the configuration, the client is anonymous and has no key. */
async function openConfiguredApp({ files, signal }: InitContext, plan: ForgePlan) {
  const { baseUrl, app } = (await files.load(plan.address)).settings.github;
  if (app === undefined) return { setup: openAppSetup({ baseUrl }, signal) };
  const privateKey = await files.readSecret('github.app.privateKey', app.privateKey, 'private-key');
  return { setup: openAppSetup({ baseUrl, app: { id: app.id, privateKey } }, signal), privateKey };
}

async function createApp(context: InitContext, plan: ForgePlan, effects: EffectChoice, setup: AppSetup): Promise<void> {
  const { args, terminal, files, questions, checklist, signal } = context;
  if (!checklist.canWait) {
    const fix = 'Add --timeout 10m to wait while you create it, or pass a token with --token-file.';
    throw new MeshError('usage', { problem: 'creating a GitHub App requires a confirmation in a browser' }, { fix });
  }
  const owner = await findOwner(context, plan, setup);
  // GitHub returns the private key only once, so anything that would prevent saving it must fail first.
  await files.load({
    ...plan.changes,
    ...effects.changes,
    'github.app': { id: 1, privateKey: files.secretRef('key') },
  });
  await files.prepareSecrets();
  const request = {
    siteUrl: plan.siteUrl,
    webhookUrl: plan.webhookUrl,
    owner,
    permissions: derivePermissions(effects.switches),
  };
  let created: NewApp | undefined;
  let state: StepState | undefined;
  const published = Promise.withResolvers<void>();
  const server = await serveManifest(request, async (code) => {
    try {
      created ??= await setup.redeem(code);
      state = {
        done: `Created the App and saved its private key in ${await saveApp(context, plan, effects, created)}`,
      };
      await published.promise;
      return toInstallUrl(created);
    } catch (error) {
      state = { blockers: [errorMessage(error), 'Leave this command running, and reload the page in the browser.'] };
      throw error;
    }
  });
  const { href, port } = server.url;
  const blockers = [
    `Open ${href}`,
    `If the browser is on another machine, forward the port first: ssh -L ${port}:127.0.0.1:${port} THIS-MACHINE`,
  ];
  try {
    if (questions.isInteractive && !isOn(args, 'no-open') && !terminal.env.SSH_CONNECTION) openBrowser(href);
    await checklist.waitFor('you to create the App', async () => state ?? { blockers });
    await checklist.waitFor('GitHub to publish the App', () => checkPublication(context, plan));
    await delay(NEW_APP_PAGE_LAG_MS, undefined, { signal });
  } finally {
    published.resolve();
    await server.close();
  }
}

/** For some seconds, GitHub does not know an App that it has just created. */
async function checkPublication(context: InitContext, plan: ForgePlan): Promise<StepState> {
  try {
    await (await openConfiguredApp(context, plan)).setup.app();
    return { done: 'GitHub has published the App' };
  } catch (error) {
    if (!isAppUnknown(error)) throw error;
    return { blockers: [errorMessage(error)] };
  }
}

function isAppUnknown(error: unknown): boolean {
  return hasCode(error, 'github-unauthorized') || hasCode(error, 'github-not-found');
}

async function findOwner({ args, questions }: InitContext, plan: ForgePlan, setup: AppSetup): Promise<AppOwner> {
  const [login = '', other] = new Set(plan.repositories.map((name) => parseRepositoryName(name).owner.toLowerCase()));
  if (other !== undefined)
    throw usageError(
      `a private GitHub App cannot serve both ${login} and ${other}: use a token instead (--token-file)`,
    );
  const known = args['owner-type'] === undefined ? await setup.isOrganisation(login) : undefined;
  const question = { option: 'owner-type', text: `GitHub has no public profile for ${login}. Account type` };
  return { login, isOrganisation: known ?? (await questions.choose(question, ['org', 'user'])) === 'org' };
}

/** @returns the path of the private key */
async function saveApp(context: InitContext, plan: ForgePlan, effects: EffectChoice, app: NewApp): Promise<string> {
  const { files } = context;
  // With the id in its name, it never replaces the key of another App.
  const privateKey = await files.saveSecret(`github-app-${app.id}.pem`, app.pem);
  await files.save({ ...plan.changes, 'github.app': { id: app.id, privateKey }, ...effects.changes });
  if (plan.webhookUrl !== undefined && app.webhook_secret)
    await ensureWebhookSecret(context, 'github', app.webhook_secret);
  return privateKey.file;
}

async function checkInstallation(
  setup: AppSetup,
  app: App,
  needed: Permissions,
  repository: string | undefined,
): Promise<StepState> {
  const where = repository === undefined ? '' : ` on ${repository}`;
  const installation = await setup.findInstallation(repository);
  if (installation === undefined) {
    const owner = app.owner?.login.toLowerCase();
    const isForeign = owner !== undefined && repository?.toLowerCase().startsWith(`${owner}/`) === false;
    const hint = isForeign ? [`The App belongs to ${owner}. Transfer it or make it public first.`] : [];
    return { blockers: [`Install the App${where} at ${toInstallUrl(app)}`, ...hint] };
  }
  if (installation.suspended_at)
    return { blockers: [`The installation is suspended. Unsuspend it at ${installation.html_url}`] };
  const missing = listMissingPermissions(needed, installation.permissions);
  if (missing.length > 0)
    return { blockers: [`Accept the new permissions (${missing.join(', ')}) at ${installation.html_url}`] };
  return { done: `The App is installed${where}` };
}

async function setUpAppWebhook(
  context: InitContext,
  { webhookUrl, polls }: ForgePlan,
  setup: AppSetup,
  page: string,
): Promise<void> {
  const { checklist } = context;
  const current = await setup.webhookUrl();
  if (current === undefined)
    return checklist.fail(
      'The App has no webhook',
      `Activate the webhook at ${page}, and run the command again with --webhook-url.`,
    );
  if (webhookUrl !== undefined) {
    // Even if the URL is unchanged: GitHub does not reveal whether its secret matches the node's.
    const { secret } = await ensureWebhookSecret(context, 'github');
    await setup.setWebhook({ url: webhookUrl, secret: secret.reveal() });
  }
  if ((webhookUrl ?? current) === current) checklist.tick(`The App has a webhook to ${current}`);
  else checklist.tickChange(`Moved the App’s webhook from ${current} to ${webhookUrl}`);
  const { events } = await setup.app();
  for (const { problem, fix } of findWebhookGaps('The App', events, polls))
    checklist.warn(problem, fix, `Its events are at ${page}/permissions`);
  // Reviews work without the event of threads, so its absence is only one of the warnings above.
  const missing = WEBHOOK_EVENTS.filter((event) => event !== THREAD_EVENT && !events.includes(event));
  if (missing.length > 0)
    checklist.fail(
      `The App is not subscribed to these events: ${missing.join(', ')}`,
      `Subscribe to them at ${page}/permissions`,
    );
}

function toInstallUrl({ html_url: url }: App | NewApp): string {
  return `${url}/installations/new`;
}
