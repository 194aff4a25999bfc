import { errorMessage, hasCategory, MeshError } from '../../../../protocols/errors.ts';
import { parseRepositoryName } from '../../../../protocols/repository-name.ts';
import type { ForgeSetup } from '../../../../roles/ports/forge-setup.ts';
import type { Secret } from '../../../config/secret.ts';
import { openForgeSetup } from '../../../offline/setup.ts';
import type { InitContext } from './context.ts';
import type { EffectChoice } from './effects.ts';
import { FORGE_NAMES, type ForgePlan } from './forge-plan.ts';
import { setUpWebhooks } from './webhooks.ts';

const TOKEN_OPTION = 'token-file';
const TOKEN_QUESTIONS = {
  github: 'Press Enter to create a GitHub App, or paste a token (scope repo)',
  gitea: 'Token of an account for the mesh (scopes write:repository, write:issue, read:user, read:organization)',
} as const;

/** Returns a new token; undefined if the configured credential stays, or an App is to be created. */
export async function askToken({ args, questions }: InitContext, plan: ForgePlan): Promise<Secret | undefined> {
  if (plan.isConnected && args[TOKEN_OPTION] === undefined) return undefined;
  return questions.askSecret(TOKEN_OPTION, TOKEN_QUESTIONS[plan.forge]);
}

/** Tries a token on the repositories, saves it if it is new, and adds the webhooks. */
export async function connectToken(
  context: InitContext,
  plan: ForgePlan,
  effects: EffectChoice,
  given: Secret | undefined,
): Promise<void> {
  const { files, checklist } = context;
  const { forge, repositories } = plan;
  const { setup, login, newToken } = await signIn(context, plan, given);
  checklist.tick(`${FORGE_NAMES[forge]} accepts the token of ${login}`);
  const isOwner = repositories.some((name) => parseRepositoryName(name).owner.toLowerCase() === login.toLowerCase());
  // No forge tells whether a person also uses an account.
  if (newToken !== undefined || isOwner) {
    checklist.warn(
      `The mesh ignores the commands and approvals of its own account, ${login}${isOwner ? ', who owns the repository' : ''}`,
      'If that is you, your `/mindmesh ok` will not count: give the mesh an account of its own.',
    );
  }
  for (const repository of repositories) await checkAccess(context, { plan, effects, setup, login }, repository);
  const ref = newToken && (await files.saveSecret(`${forge}-token`, newToken.reveal()));
  await files.save({ ...plan.changes, ...(ref && { [`${forge}.token`]: ref }), ...effects.changes });
  if (plan.webhookUrl !== undefined || !plan.polls) await setUpWebhooks(context, plan, setup);
}

async function signIn(
  context: InitContext,
  plan: ForgePlan,
  newToken: Secret | undefined,
): Promise<{ setup: ForgeSetup; login: string; newToken: Secret | undefined }> {
  const { files, questions, checklist, signal } = context;
  const { forge, siteUrl } = plan;
  const { settings } = await files.load(plan.address);
  const ref = settings[forge].token;
  const token = newToken ?? (ref && (await files.readSecret(`${forge}.token`, ref, 'token')));
  const page = `${siteUrl}${forge === 'gitea' ? '/user/settings/applications' : '/settings/tokens'}`;
  const fix = `Create a token at ${page}, and give it with --${TOKEN_OPTION}.`;
  if (token === undefined) throw new MeshError('usage', { problem: `${FORGE_NAMES[forge]} needs a token` }, { fix });
  const setup = openForgeSetup(forge, settings, token, signal);
  try {
    return { setup, login: await setup.ownLogin(), newToken };
  } catch (error) {
    if (!hasCategory(error, 'unauthorized') && !hasCategory(error, 'forbidden')) throw error;
    const isRepeated = questions.canRepeat(TOKEN_OPTION);
    if (isRepeated) checklist.warn(errorMessage(error));
    const other = isRepeated && (await questions.askSecret(TOKEN_OPTION, 'Another token'));
    if (other) return signIn(context, plan, other);
    throw new MeshError('setup-failed', { problem: errorMessage(error), fix });
  }
}

async function checkAccess(
  { checklist }: InitContext,
  { plan, effects, setup, login }: { plan: ForgePlan; effects: EffectChoice; setup: ForgeSetup; login: string },
  repository: string,
): Promise<void> {
  const push = await setup.mayPush(repository).catch((cause: unknown) => {
    if (!hasCategory(cause, 'not-found')) throw cause;
    const problem = `${login} sees no repository ${plan.siteUrl}/${repository}`;
    throw new MeshError(
      'setup-failed',
      { problem, fix: `Check its name, or add ${login} as a collaborator.` },
      { cause },
    );
  });
  const refused = ['labels', 'checks', 'pullRequests', 'merges'].filter(
    (name) => !push && effects.switches[name] !== 'off',
  );
  if (refused.length > 0)
    checklist.fail(
      `${login} may only read ${repository}`,
      `Give it write access, or do without ${refused.join(', ')}.`,
    );
  else checklist.tick(`${login} may ${push ? 'write to' : 'read'} ${repository}`);
}
