import { errorMessage, hasCategory, MeshError } from '../../../../protocols/errors.ts';
import { parseRepositoryName } from '../../../../protocols/repositories/repository-name.ts';
import type { ForgeSetup, RepositoryAccess } from '../../../../roles/ports/forge/forge-setup.ts';
import type { Secret } from '../../../config/secret.ts';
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
  gitea: `Token of an account for the mesh (${SCOPES.gitea})`,
} as const;

/** Returns a new token; undefined if the configured credential stays, or an App is to be created. */
export async function askToken({ args, questions }: InitContext, plan: ForgePlan): Promise<Secret | undefined> {
  if (plan.isConnected && args[TOKEN_OPTION] === undefined) return undefined;
  return questions.askSecret(TOKEN_OPTION, TOKEN_QUESTIONS[plan.forge]);
}

interface Attempt {
  readonly plan: ForgePlan;
  /** The effects that are on. */
  readonly writes: readonly string[];
  /** Undefined: the configured one. */
  readonly newToken: Secret | undefined;
}

interface Verified extends Pick<Attempt, 'newToken'> {
  readonly setup: ForgeSetup;
  readonly login: string;
  readonly repositories: readonly RepositoryAccess[];
  readonly warnings: readonly string[];
}

/**
 * Tries a token on the repositories, saves it if it is new, and adds the webhooks.
 * @returns the plan with the present names of its repositories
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
  if (repositories.length === 0) checklist.warn('Its scopes were not checked', 'To check them, name a repository.');
  const isOwner = repositories.some(
    ({ name }) => parseRepositoryName(name).owner.toLowerCase() === login.toLowerCase(),
  );
  // No forge tells whether a person also uses an account.
  if (newToken !== undefined || isOwner) {
    checklist.warn(
      `The mesh ignores the commands and approvals of its own account, ${login}${isOwner ? ', who owns the repository' : ''}`,
      'If that is you, your `/mindmesh ok` will not count: give the mesh an account of its own.',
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

/** On a terminal, asks for another token until one is accepted and has what the effects need. */
async function verifyToken(context: InitContext, attempt: Attempt): Promise<Verified> {
  const { files, questions, checklist, signal } = context;
  const { forge, siteUrl, address } = attempt.plan;
  const { settings } = await files.load(address);
  const ref = settings[forge].token;
  const token = attempt.newToken ?? (ref && (await files.readSecret(`${forge}.token`, ref, 'token')));
  const page = `${siteUrl}${forge === 'gitea' ? '/user/settings/applications' : '/settings/tokens'}`;
  const fix = `Create a token (${SCOPES[forge]}) at ${page}, and give it with --${TOKEN_OPTION}.`;
  if (token === undefined) throw new MeshError('usage', { problem: `${FORGE_NAMES[forge]} needs a token` }, { fix });
  const result = await tryToken(openForgeSetup(forge, settings, token, signal), attempt).catch((error: unknown) => {
    if (!hasCategory(error, 'unauthorized') && !hasCategory(error, 'forbidden')) throw error;
    return { problem: errorMessage(error) };
  });
  if (!('problem' in result)) return result;
  const isRepeated = questions.canRepeat(TOKEN_OPTION);
  if (isRepeated) checklist.warn(result.problem, `Tokens are at ${page}`);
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
      const problem = `${login} sees no repository ${plan.siteUrl}/${name}`;
      const fix = `Check its name, add ${login} as a collaborator, and let the token access it.`;
      throw new MeshError('setup-failed', { problem, fix }, { cause });
    });
    repositories.push(repository);
    // What the repository refuses to the account would look like a fault of the token.
    const possible = repository.isArchived
      ? []
      : writes.filter((effect) => !listRefused(repository, writes).includes(effect));
    const gaps = await setup.checkToken(repository, possible);
    if (gaps.missing.length > 0)
      return { problem: `the token of ${login} lacks ${gaps.missing.join(', ')} for ${repository.name}` };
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
    checklist.fail(`${name} is archived`, 'Unarchive it: nothing can be written there.');
  else if (refused.length > 0)
    checklist.fail(`${login} may only read ${name}`, `Give it write access, or do without ${refused.join(', ')}.`);
  else checklist.tick(`${login} may ${mayPush && writes.length > 0 ? 'write to' : 'read'} ${name}`);
}
