import { existsSync } from 'node:fs';
import { chooseAgent } from '#agents/runs/controller/choose-agent.ts';
import type { SecretPlace } from '#agents/runs/controller/git-secrets.ts';
import type { RunSettings } from '#agents/runs/controller/render.ts';
import type { PreparedJob } from '#agents/runs/controller/start-job.ts';
import type { ToolSettings } from '#agents/runs/controller/tools.ts';
import { parseRepositoryUrl } from '#agents/runs/run-branch.ts';
import { omitUndefined } from '#lib/omit-undefined.ts';
import { MeshError } from '#protocols/errors.ts';
import { generalOfSlot } from '#protocols/ids.ts';
import { orgUsageAccount, parseRequestingOrg } from '#protocols/orgs/lent-work.ts';
import type { RunRequestedRecord } from '#protocols/records/run-records.ts';
import { deriveRunId } from '#protocols/work/run.ts';
import { resolveRunModel } from '#roles/models/model-for-run.ts';
import type { Platforms } from '#roles/ports/forge/platform.ts';
import type { Spender } from '#roles/ports/models/model.ts';
import { matchesRepository } from '#roles/text/patterns/glob.ts';
import { resolveProxy } from '../../adapters/network/process-wide.ts';
import { getProcessNetwork } from '../../adapters/network/settings.ts';
import type { RunTemplatesProvider } from '../../adapters/templates/runs.ts';
import type { Config } from '../config/config.ts';
import { listConfiguredProviders, resolveBudgets } from '../models/model-plan.ts';
import type { OrgSettings } from '../org-settings/org-settings.ts';
import { issueInitialGitToken } from './git-tokens.ts';
import { usesKubernetes } from './kube.ts';
import type { LentRuns } from './lent-runs.ts';

interface JobSpecParts {
  readonly platform: Platforms;
  readonly gatewayUrl: () => string;
  /** Default: only the node's own budgets hold. */
  readonly orgSettings?: Pick<OrgSettings, 'current'>;
  readonly lent: Pick<LentRuns, 'loadTask'>;
}

/** Prepares the job of a run: the output of `composeRunRenderer`, plus the job's tokens. */
export function composeJobSpecs(config: Config, { lent, ...parts }: JobSpecParts) {
  const { platform } = parts;
  const render = composeRunRenderer(config, parts);
  return async (requested: RunRequestedRecord, token: string): Promise<PreparedJob> => {
    const { buildModelSecretEnv } = await import('#agents/runs/controller/model-access.ts');
    const withTokens = (job: PreparedJob, git: string | undefined) => ({
      ...job,
      secrets: { ...job.secrets, ...buildModelSecretEnv(token), ...omitUndefined({ GIT_TOKEN: git }) },
    });
    if (parseRequestingOrg(requested.eventId) !== undefined) {
      const { task, token: git } = await lent.loadTask(requested.eventId);
      return withTokens(withoutOwnAccess(await render({ ...requested, task }, token)), git);
    }
    const rendered = await render(requested, token);
    const git = requested.task && (await issueInitialGitToken(requested.task, platform));
    return withTokens(git === undefined ? rendered : withSigning(rendered, requested, platform), git);
  };
}

/** Lets the forge sign the commits that a job creates for an issue with an App token. Task commits stay the user's. */
function withSigning(job: PreparedJob, { task, repository }: RunRequestedRecord, { github }: Platforms): PreparedJob {
  if (task?.kind !== 'code' || task.spec.issue === undefined || !task.spec.repositoryUrl.startsWith('http')) return job;
  return { ...job, env: { ...job.env, SIGNING_URL: `${github.addresses.apiUrl}/repos/${repository}/git` } };
}

/** A job for another org gets none of this org's Secrets, pushes nothing, and leaves no workspace. */
function withoutOwnAccess({ workspace: _workspace, ...job }: PreparedJob): PreparedJob {
  return { ...job, env: { ...job.env, PATCH_ONLY: 'true' }, gitSecrets: [], envFromSecrets: [] };
}

type RunRequest = Pick<RunRequestedRecord, 'task' | 'branches' | 'eventId' | 'slot' | 'trust'>;

/** Renders the files and variables of a run's job without contacting any server. The first call loads the templates. */
export function composeRunRenderer(config: Config, { platform, gatewayUrl, orgSettings }: Omit<JobSpecParts, 'lent'>) {
  const { agent, model: defaultModel = config.model.name } = chooseAgent(
    config.jobs,
    listConfiguredProviders(config.model),
    config.model.classes.large,
  );
  let current: RunTemplatesProvider | undefined;
  return async (
    { task, branches, eventId, slot, trust = 'stranger' }: RunRequest,
    token = '',
  ): Promise<PreparedJob> => {
    const [branch] = branches;
    if (task === undefined || branch === undefined) {
      throw new MeshError('record-invalid', { type: 'run-requested', problem: 'the task or the branch is missing' });
    }
    const { createRunTemplatesProvider } = await import('../../adapters/templates/runs.ts');
    const { renderRun } = await import('#agents/runs/controller/render.ts');
    const run = deriveRunId(eventId, slot);
    const model = task.spec.model ?? defaultModel;
    const org = parseRequestingOrg(eventId);
    const repository =
      org === undefined ? parseRepositoryUrl(task.spec.repositoryUrl, platform.others.keys()) : orgUsageAccount(org);
    const spender = { general: generalOfSlot(slot), repository };
    const isRemote = usesKubernetes(config.jobs);
    // A docs run executes no commands, and another org's run must not read this org's images.
    const images = isRemote && task.kind === 'code' && org === undefined ? config.jobs.images : [];
    const settings = {
      ...buildToolSettings(config),
      run,
      branch,
      commitEmail: platform.of(repository).addresses.commitEmail(task.spec.githubUser.toLowerCase()),
      agent,
      model,
      image: images.find((each) => matchesRepository(each.repository, repository))?.image,
      gatewayUrl: gatewayUrl(),
      // Another org reads the output of its run.
      secretPlace: org === undefined ? locateSecrets(config) : undefined,
      ...(await resolveModelSettings(model, spender, config, orgSettings)),
    };
    current ??= createRunTemplatesProvider();
    const rendered = renderRun(task, settings, { templates: current(findTemplatesDir(config)) });
    const { withNetwork } = await import('./job-network.ts');
    return withNetwork(
      { ...rendered, secrets: {}, deadlineMs: config.jobs.deadline, trust },
      {
        settings: getProcessNetwork(),
        gatewayUrl: gatewayUrl(),
        toolsUrl: config.jobs.tools.url,
        token,
        isRemote,
        proxyFor: resolveProxy,
      },
    );
  };
}

export function locateSecrets({ jobs, node }: Pick<Config, 'jobs' | 'node'>): SecretPlace {
  return usesKubernetes(jobs) ? { namespace: jobs.namespace } : { node: node.name, dir: jobs.secretsDir };
}

/** Returns the coding agent of this node's runs. */
export function resolveAgent({ jobs, model }: Pick<Config, 'jobs' | 'model'>): string {
  return chooseAgent(jobs, listConfiguredProviders(model)).agent;
}

/** Mount point of the ConfigMaps that override the built-in templates. */
const TEMPLATES_DIR = '/claude-templates';

function findTemplatesDir({ jobs }: Pick<Config, 'jobs'>): string | undefined {
  return jobs.templatesDir ?? (existsSync(TEMPLATES_DIR) ? TEMPLATES_DIR : undefined);
}

function buildToolSettings({ jobs: { tools } }: Pick<Config, 'jobs'>): ToolSettings {
  const { url, servers, allow, deny } = tools;
  const localServers = Object.fromEntries(servers.map(({ name, ...server }) => [name, server]));
  return { toolsUrl: url, localServers, allow, deny };
}

/** Reads a model's protocol and answer limit from the configuration. Empty for a model that is not configured. */
async function resolveModelSettings(
  name: string,
  spender: Pick<Spender, 'general' | 'repository'>,
  { model: configured }: Pick<Config, 'model'>,
  orgSettings: JobSpecParts['orgSettings'],
): Promise<Pick<RunSettings, 'protocol' | 'answerTokens'>> {
  const offered = listConfiguredProviders(configured);
  const models = offered.flatMap((provider) => provider.models);
  const found = resolveRunModel(name, spender, { models, budgets: resolveBudgets(configured, orgSettings) });
  const provider = offered.find((each) => each.name === found?.choice.provider);
  if (found === undefined || provider === undefined) return {};
  const { resolveProtocol } = await import('../../adapters/model/protocols.ts');
  const { answerTokens } = found;
  return {
    protocol: resolveProtocol(provider) === 'responses' ? 'responses' : 'chat',
    answerTokens,
  };
}
