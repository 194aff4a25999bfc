import { chooseGitSecret, formatSecretSteps, listGitSecrets } from '#agents/runs/controller/git-secrets.ts';
import { abortable } from '#lib/timeout.ts';
import type { RunCheckerParts } from '#operator/runs/run-checker.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { parseForgeHost } from '#protocols/repositories/repository-name.ts';
import type { RunTask } from '#protocols/work/run.ts';
import { describeUnchecked, joinRunChecks, type RunCheck, toRunCheck } from '#protocols/work/run-check.ts';
import type { Platforms } from '#roles/ports/forge/platform.ts';
import { acceptsPush } from '../../adapters/git/probe-push.ts';
import type { Config } from '../config/config.ts';
import { issueInitialGitToken } from './git-tokens.ts';
import { type JobHost, NO_SANDBOX } from './job-host.ts';
import { locateSecrets } from './job-spec.ts';

export type HostCheck = NonNullable<RunCheckerParts['checkHost']>;

const CREDENTIAL = 'the credential of the coding agent';

/** Checks whether this node could start the agent of a run, and whether that agent could push. */
export function composeHostCheck(
  config: Config,
  { card, platform }: { readonly card: NodeCard; readonly platform: Platforms },
  host: JobHost,
): HostCheck {
  async function checkSecret(task: RunTask, repository: string, signal: AbortSignal): Promise<Partial<RunCheck>> {
    if (host.readSecret === undefined) return {};
    const { repositoryUrl: url, githubUser } = task.spec;
    const secret = chooseGitSecret(url, githubUser);
    // Like the job's scripts, takes a token if an SSH key is missing, and a password in place of a token.
    const mounted = await Promise.all(listGitSecrets(task).map((name) => host.readSecret?.(name, signal)));
    const value = mounted.map((keys) => (keys?.[secret.key] ?? keys?.token ?? keys?.password)?.trim()).find(Boolean);
    const place = locateSecrets(config);
    const steps = formatSecretSteps(secret, place);
    const kind = secret.key === 'token' ? 'an access token' : 'an SSH key';
    const refuse = (problem: string, first = '') => ({
      problems: [{ problem, fix: `${first}Create ${kind} that may push to ${repository}, and ${steps}.` }],
    });
    // The node sends a token only to its own forges, whatever URL a request names.
    const isOwnForge = [platform.github, ...platform.others.values()].some(({ addresses }) =>
      url.startsWith(`${addresses.siteUrl}/`),
    );
    if (!value) {
      // A plain git server may require no token.
      const isRequired = isOwnForge || secret.key !== 'token' || parseForgeHost(repository) !== undefined;
      return isRequired
        ? refuse(`the coding agent has no credential for ${repository}, and never gets that of the node`)
        : describeUnchecked(CREDENTIAL, `there is no ${secret.name}, which the git server may require`);
    }
    if (!isOwnForge || (await acceptsPush(url, value, signal))) return {};
    return refuse(
      `the forge rejects the token ${secret.name} for pushes to ${repository}`,
      'node' in place ? '' : 'Delete that Secret. ',
    );
  }

  async function checkCredential(task: RunTask, repository: string, signal: AbortSignal): Promise<Partial<RunCheck>> {
    try {
      if ((await abortable(issueInitialGitToken(task, platform), signal)) !== undefined) return {};
    } catch (error) {
      return toRunCheck(CREDENTIAL, error);
    }
    // A job may mount a Secret that the node cannot read.
    return checkSecret(task, repository, signal).catch((error: unknown) =>
      describeUnchecked(CREDENTIAL, errorMessage(error)),
    );
  }

  return async ({ task, repository, requester }, signal) => {
    // Without a sandbox, a node runs only what was requested from itself.
    const obstacle = (await host.obstacle?.()) ?? (host.isBare && requester !== card.peer ? NO_SANDBOX : undefined);
    const problems = obstacle ? [{ ...obstacle, problem: `on ${card.name}, ${obstacle.problem}` }] : [];
    return joinRunChecks({ problems }, await checkCredential(task, repository, signal));
  };
}
