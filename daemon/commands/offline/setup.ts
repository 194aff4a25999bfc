import { dirname } from 'node:path';
import * as z from 'zod';
import packageJson from '#package.json' with { type: 'json' };
import { hasCode, MeshError } from '#protocols/errors.ts';
import type { EventId, PeerId } from '#protocols/ids.ts';
import type { AssumedContext } from '#protocols/work/context-window.ts';
import { DEFAULT_ROUTES } from '#roles/orchestrator/routing/default-routes.ts';
import { isPolled } from '#roles/policy/forges/forges.ts';
import type { ForgeSetup } from '#roles/ports/forge/forge-setup.ts';
import { matchesRepository } from '#roles/text/patterns/glob.ts';
import { maskSecrets } from '#roles/text/secrets/redact.ts';
import type { ChannelProblem } from '../../adapters/chat/slack/channel-check.ts';
import type { SlackAppOptions } from '../../adapters/chat/slack/setup.ts';
import type { SlackOptions } from '../../adapters/chat/slack/slack.ts';
import { GiteaClient } from '../../adapters/forges/gitea/client.ts';
import { createGiteaTokenCheck } from '../../adapters/forges/gitea/setup/scopes.ts';
import { GITEA_WEBHOOK, REQUIRED_GITEA_EVENTS } from '../../adapters/forges/gitea/setup/webhook.ts';
import { GitHubClient } from '../../adapters/forges/github/client.ts';
import type { GitHubOptions } from '../../adapters/forges/github/github-options.ts';
import { createOwnLogin, toOwnAccount } from '../../adapters/forges/github/own-login.ts';
import { AppSetup } from '../../adapters/forges/github/setup/app-setup.ts';
import { WEBHOOK_EVENTS } from '../../adapters/forges/github/setup/permissions.ts';
import { createGitHubTokenCheck } from '../../adapters/forges/github/setup/token-permissions.ts';
import { createTokenSetup } from '../../adapters/forges/shared/token-setup.ts';
import { loadIdentity } from '../../adapters/mesh/identity.ts';
import { OpenAiProvider } from '../../adapters/model/openai.ts';
import { deadlineSignal } from '../../adapters/network/timers.ts';
import { clock } from '../../adapters/runtime/clock.ts';
import { createLog } from '../../adapters/runtime/log.ts';
import { createRuntime } from '../../adapters/runtime/runtime.ts';
import type { Config, Settings } from '../../node/config/config.ts';
import type { Secret } from '../../node/config/secret.ts';
import { ignoreDataDir } from '../../node/ignore-data-dir.ts';
import { fetchAssumedContexts } from '../../node/models/assumed-contexts.ts';
import { buildModelPlan, listConfiguredProviders } from '../../node/models/model-plan.ts';

// The clients with which `mindmesh init` tests the services that a node will use.

const PARTS = { log: createLog({ level: 'silent' }, { redact: maskSecrets }), version: packageJson.version };
/** A local server may first have to load its model. */
const PROBE_TIMEOUT_MS = 120_000;
/** The smallest limit that OpenAI accepts. A truncated answer is proof enough. */
const PROBE_TOKENS = 16;
/** Has the parts of a review's request, because a server may accept a plain prompt and reject these. */
const PROBE = {
  messages: [
    { role: 'system', text: 'This is a test of the connection. Call no tool.' },
    { role: 'user', text: 'Say OK.', isShared: true },
  ],
  tools: [
    {
      name: 'read_file',
      description: 'Reads a file.',
      parameters: { type: 'object', properties: { path: { type: 'string' } }, required: ['path'] },
    },
  ],
  form: { name: 'answer', schema: z.object({ summary: z.string() }) },
  maxTokens: PROBE_TOKENS,
} as const;
const DETECT_TIMEOUT_MS = 5_000;

/**
 * Asks the first small and the first large model for one word. A list of models would be free, but proves neither the
 * key nor its credit.
 * @returns their names
 * @throws MeshError `model-refused`, `model-unavailable`
 */
export async function probeModels(
  config: Config['model'],
  signal: AbortSignal,
  timeoutMs = PROBE_TIMEOUT_MS,
): Promise<string[]> {
  const providers = listConfiguredProviders(config);
  const { small, large } = buildModelPlan(config, providers).classes;
  const choices = [...new Set([...small.slice(0, 1), ...large.slice(0, 1)])];
  for (const provider of providers) {
    const client = new OpenAiProvider(provider, { runtime: createRuntime(PARTS.log) });
    for (const { model, temperature, effort } of choices.filter((choice) => choice.provider === provider.name)) {
      // `timeoutMs` limits only silence, and a server may send keep-alives for ever.
      const deadline = AbortSignal.timeout(timeoutMs);
      const request = { ...PROBE, model, temperature, effort, timeoutMs };
      await client.complete({ ...request, signal: AbortSignal.any([signal, deadline]) }).catch((cause: unknown) => {
        if (!deadline.aborted) throw cause;
        const problem = `no answer to a test prompt within ${timeoutMs / 1_000} s`;
        throw new MeshError('model-unavailable', { model, problem }, { cause });
      });
    }
  }
  return choices.map(({ model }) => model);
}

/** Returns the configured models whose context window neither a catalog nor their server states. */
export async function findAssumedContexts(config: Config['model']): Promise<AssumedContext[]> {
  return (await Promise.all(listConfiguredProviders(config).map(fetchAssumedContexts))).flat();
}

/** Loads the Slack client, which most setups do not need. */
export async function probeSlackApp(options: SlackAppOptions, askers: readonly string[], signal: AbortSignal) {
  const { checkSlackApp } = await import('../../adapters/chat/slack/setup.ts');
  return checkSlackApp(options, askers, clock, signal);
}

export async function probeSlackChannel(
  options: SlackOptions,
  entry: { readonly channel: string; readonly askers: readonly string[] },
  signal: AbortSignal,
): Promise<ChannelProblem | undefined> {
  const { checkSlackChannels } = await import('../../adapters/chat/slack/channel-check.ts');
  return (await checkSlackChannels(options, [entry], clock, signal))[0];
}

export function isListedRepository(patterns: readonly string[], repository: string): boolean {
  return patterns.some((pattern) => matchesRepository(pattern, repository));
}

export function openAppSetup(options: GitHubOptions, signal: AbortSignal): AppSetup {
  return new AppSetup(openGitHub(options), signal);
}

export function openForgeSetup(
  forge: 'github' | 'gitea',
  settings: Settings,
  token: Secret,
  signal: AbortSignal,
): ForgeSetup {
  if (forge === 'gitea') {
    const api = new GiteaClient({ url: settings.gitea.url ?? '', token }, PARTS);
    const checkToken = createGiteaTokenCheck(api, signal);
    return createTokenSetup(api, { webhook: GITEA_WEBHOOK, requiredEvents: REQUIRED_GITEA_EVENTS, checkToken }, signal);
  }
  const github = openGitHub({ baseUrl: settings.github.baseUrl, token });
  const { api } = toOwnAccount({ github, self: createOwnLogin({ as: 'token' }, { github }) });
  const dialect = {
    webhook: { name: 'web', events: WEBHOOK_EVENTS },
    requiredEvents: ['pull_request', 'issue_comment'],
    checkToken: createGitHubTokenCheck(github, signal),
  };
  return createTokenSetup(api, dialect, signal);
}

/** Detects the type of a forge, without a credential. Undefined if it cannot be detected. */
export async function detectForge(siteUrl: string, signal: AbortSignal): Promise<'github' | 'gitea' | undefined> {
  if (siteUrl.endsWith('.ghe.com')) return 'github';
  const deadline = deadlineSignal(DETECT_TIMEOUT_MS, signal);
  const gitea = new GiteaClient({ url: siteUrl, retryBaseMs: 0 }, PARTS);
  const isGitea = await gitea.fetchOne('GET /version', {}, z.object({ version: z.string() }), deadline).then(
    () => true,
    // With REQUIRE_SIGNIN_VIEW.
    (error: unknown) => hasCode(error, 'gitea-forbidden') && /signed in user/i.test(error.message),
  );
  if (isGitea) return 'gitea';
  // An Enterprise Server sends this header with error responses too.
  const response = await fetch(`${siteUrl}/api/v3/meta`, { signal: deadline }).catch(() => undefined);
  await response?.body?.cancel();
  return response?.headers.has('x-github-enterprise-version') ? 'github' : undefined;
}

/** The throttle's timers would not keep the process alive, and these requests go one at a time. */
function openGitHub(options: GitHubOptions): GitHubClient {
  return new GitHubClient({ ...options, throttle: false }, PARTS);
}

/** Returns the kinds of events that a built-in route matches. */
export function findRouteKind(name: string): string | readonly string[] | undefined {
  return DEFAULT_ROUTES.find((route) => route.name === name)?.match.kind;
}

export function describeArrival(id: EventId): 'polling' | 'webhook' {
  return isPolled({ id }) ? 'polling' : 'webhook';
}

/** Returns the peer id of a node. Creates a missing key as the node's first start would. */
export async function loadPeerId({ keyFile, dataDir }: Settings['node']): Promise<PeerId> {
  const { identity } = await loadIdentity(keyFile);
  if (dirname(keyFile) === dataDir) await ignoreDataDir(dataDir);
  return identity.peer;
}
