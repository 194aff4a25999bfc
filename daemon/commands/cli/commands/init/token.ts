import { errorMessage, hasCategory, MeshError } from '#protocols/errors.ts';
import { parseRepositoryName } from '#protocols/repositories/repository-name.ts';
import type { ForgeSetup, RepositoryAccess } from '#roles/ports/forge/forge-setup.ts';
import type { Secret } from '../../../../node/config/secret.ts';
import { openForgeSetup } from '../../../offline/setup.ts';
import type { InitContext } from './context.ts';
import type { EffectChoice } from './effects.ts';
import { FORGE_NAMES, type ForgePlan } from './forge-plan.ts';
import { followRenames } from './renames.ts';
import { setUpWebhooks } from './webhooks.ts';

const TOKEN_OPTION = 'token-file';
/** Effects that need write permission in the repository. */
const PUSH_EFFECTS = ['labels', 'checks', 'pullRequests', 'merges'];
const SCOPES = {
  github: 'scope repo',
  gitea: 'scopes write:repository, write:issue, read:user, read:organization',
} as const;
const TOKEN_QUESTIONS = {
  github: `Press Enter to create a GitHub App, or paste a token (${SCOPES.github})`,
  gitea: `Token of the account that the mesh should use (${SCOPES.gitea})`,
} as const;

/** Returns a new token, or undefined to keep the configured credential or to create an App. */
export async function askToken({ args, questions }: InitContext, plan: ForgePlan): Promise<Secret | undefined> {
  if (plan.isConnected && args[TOKEN_OPTION] === undefined) return undefined;
  return questions.askSecret(TOKEN_OPTION, TOKEN_QUESTIONS[plan.forge]);
}

interface Attempt {
  readonly plan: ForgePlan;
  /** The enabled effects. */
  readonly writes: readonly string[];
  /** If undefined, the configured token is used. */
  readonly newToken: Secret | undefined;
}

interface Verified extends Pick<Attempt, 'newToken'> {
  readonly setup: ForgeSetup;
  readonly login: string;
  readonly repositories: readonly RepositoryAccess[];
  readonly warnings: readonly string[];
}

/**
 * Tests a token against the repositories, saves it if it is new, and adds the webhooks.
 * @returns the plan with the current names of its repositories
 */
export async function connectToken(
  context: InitContext,
  wanted: ForgePlan,
  effects: EffectChoice,
  given: Secret | undefined,
): Promise<ForgePlan> {
  const { files, checklist } = context;
  const { forge } = wanted;
  const writes = Object.keys(effects.switches).filter((name) => effects.switches[name] !== 'off');
  const { setup, login, newToken, repositories, warnings } = await verifyToken(context, {
    plan: wanted,
    writes,
    newToken: given,
  });
  checklist.tick(`${FORGE_NAMES[forge]} accepts the token of ${login}`);
  for (const warning of warnings) checklist.warn(warning);
  if (repositories.length === 0)
    checklist.warn('The token’s scopes were not checked', 'To check them, pass a repository.');
  const isOwner = repositories.some(
    ({ name }) => parseRepositoryName(name).owner.toLowerCase() === login.toLowerCase(),
  );
  // No forge reveals whether a person also uses the account.
  if (newToken !== undefined || isOwner) {
    checklist.warn(
      `The mesh ignores commands and approvals from its own account, ${login}${isOwner ? ' (the repository owner)' : ''}`,
      'Nothing to do if only the mesh uses this account. If a person uses it too, create a separate one for the mesh.',
    );
  }
  const plan = await followRenames(
    context,
    wanted,
    repositories.map(({ name }) => name),
  );
  for (const repository of repositories) showAccess(context, login, repository, writes);
  const ref = newToken && (await files.saveSecret(`${forge}-token`, newToken.reveal()));
  await files.save({ ...plan.changes, ...(ref && { [`${forge}.token`]: ref }), ...effects.changes });
  if (plan.webhookUrl !== undefined || !plan.polls) await setUpWebhooks(context, plan, setup);
  return plan;
}

/** In a terminal, prompts for another token until one is accepted and has the permissions that the effects require. */
async function verifyToken(context: InitContext, attempt: Attempt): Promise<Verified> {
  const { files, questions, checklist, signal } = context;
  const { forge, siteUrl, address } = attempt.plan;
  const { settings } = await files.load(address);
  const ref = settings[forge].token;
  const token = attempt.newToken ?? (ref && (await files.readSecret(`${forge}.token`, ref, 'token')));
  const page = `${siteUrl}${forge === 'gitea' ? '/user/settings/applications' : '/settings/tokens'}`;
  const fix = `Create a token (${SCOPES[forge]}) at ${page}, and pass it with --${TOKEN_OPTION}.`;
  if (token === undefined) throw new MeshError('usage', { problem: `${FORGE_NAMES[forge]} requires a token` }, { fix });
  const result = await tryToken(openForgeSetup(forge, settings, token, signal), attempt).catch((error: unknown) => {
    if (!hasCategory(error, 'unauthorized') && !hasCategory(error, 'forbidden')) throw error;
    return { problem: errorMessage(error) };
  });
  if (!('problem' in result)) return result;
  const isRepeated = questions.canRepeat(TOKEN_OPTION);
  if (isRepeated) checklist.warn(result.problem, `Manage tokens at ${page}`);
  const other = isRepeated && (await questions.askSecret(TOKEN_OPTION, 'Another token'));
  if (other) return verifyToken(context, { ...attempt, newToken: other });
  throw new MeshError('setup-failed', { problem: result.problem, fix });
}

async function tryToken(
  setup: ForgeSetup,
  { plan, writes, newToken }: Attempt,
): Promise<Verified | { readonly problem: string }> {
  const login = await setup.ownLogin();
  const repositories: RepositoryAccess[] = [];
  const warnings = new Set<string>();
  for (const name of plan.repositories) {
    const repository = await setup.readRepository(name).catch((cause: unknown) => {
      if (!hasCategory(cause, 'not-found')) throw cause;
      const problem = `repository ${plan.siteUrl}/${name} does not exist, or ${login} cannot access it`;
      const fix = `Check the name, add ${login} as a collaborator, and grant the token access to the repository.`;
      throw new MeshError('setup-failed', { problem, fix }, { cause });
    });
    repositories.push(repository);
    // Otherwise a permission that the account is missing would look like a problem with the token.
    const possible = repository.isArchived
      ? []
      : writes.filter((effect) => !listRefused(repository, writes).includes(effect));
    const gaps = await setup.checkToken(repository, possible);
    if (gaps.missing.length > 0)
      return { problem: `the token of ${login} is missing ${gaps.missing.join(', ')} for ${repository.name}` };
    for (const warning of gaps.warnings) warnings.add(warning);
  }
  return { setup, login, newToken, repositories, warnings: [...warnings] };
}

function listRefused({ mayPush }: RepositoryAccess, writes: readonly string[]): string[] {
  return writes.filter((effect) => !mayPush && PUSH_EFFECTS.includes(effect));
}

function showAccess(
  { checklist }: InitContext,
  login: string,
  repository: RepositoryAccess,
  writes: readonly string[],
): void {
  const { name, mayPush, isArchived } = repository;
  const refused = listRefused(repository, writes);
  if (isArchived && writes.length > 0)
    checklist.fail(`${name} is archived`, 'Unarchive the repository, so that the mesh can write to it.');
  else if (refused.length > 0)
    checklist.fail(
      `${login} has read-only access to ${name}`,
      `Grant write access, or disable these effects: ${refused.join(', ')}.`,
    );
  else checklist.tick(`${login} can ${mayPush && writes.length > 0 ? 'write to' : 'read'} ${name}`);
}
