import { existsSync } from 'node:fs';
import { MeshError } from '../../../protocols/errors.ts';
import { generalOfSlot } from '../../../protocols/ids.ts';
import { accountOf, askingOrgOf } from '../../../protocols/lent-work.ts';
import type { RunRequestedRecord } from '../../../protocols/records/run-records.ts';
import { runIdOf } from '../../../protocols/run.ts';
import { modelForRun } from '../../../roles/models/model-for-run.ts';
import { repositoryOfUrl } from '../../../roles/policy/run-branch.ts';
import type { Spender } from '../../../roles/ports/model.ts';
import type { Platform } from '../../../roles/ports/platform.ts';
import type { PreparedJob } from '../../../roles/runs/begin-job.ts';
import { chooseAgent } from '../../../roles/runs/choose-agent.ts';
import type { RunSettings } from '../../../roles/runs/render.ts';
import type { ToolSettings } from '../../../roles/runs/tools.ts';
import type { Config } from '../../config/config.ts';
import { proxyFor } from '../../network/process-wide.ts';
import { processNetwork } from '../../network/settings.ts';
import type { CurrentTemplates } from '../../templates/runs.ts';
import { budgetsOf, configuredProviders } from '../model-plan.ts';
import { firstGitToken } from './git-tokens.ts';
import { usesKubernetes } from './kube.ts';
import type { LentRuns } from './lent-runs.ts';

interface JobSpecParts {
  readonly platform: Platform;
  readonly gatewayUrl: () => string;
  readonly lent: Pick<LentRuns, 'taskOf'>;
}

/** Prepares the job of a run: what `composeRunRenderer` makes, with the tokens that the job signs in with. */
export function composeJobSpecs(config: Config, { platform, gatewayUrl, lent }: JobSpecParts) {
  const render = composeRunRenderer(config, { platform, gatewayUrl });
  return async (requested: RunRequestedRecord, token: string): Promise<PreparedJob> => {
    const { modelSecrets } = await import('../../../roles/runs/model-access.ts');
    const signedIn = (job: PreparedJob, git: string | undefined) => ({
      ...job,
      secrets: { ...job.secrets, ...modelSecrets(token), ...(git !== undefined && { GIT_TOKEN: git }) },
    });
    if (askingOrgOf(requested.eventId) !== undefined) {
      const { task, token: git } = await lent.taskOf(requested.eventId);
      return signedIn(withoutOwnAccess(await render({ ...requested, task }, token)), git);
    }
    const rendered = await render(requested, token);
    return signedIn(rendered, requested.task && (await firstGitToken(requested.task, platform)));
  };
}

/** A job for another org gets no Secret of this one, pushes nothing, and leaves no workspace. */
function withoutOwnAccess({ workspace: _workspace, ...job }: PreparedJob): PreparedJob {
  return { ...job, env: { ...job.env, PATCH_ONLY: 'true' }, gitSecrets: [], envFromSecrets: [] };
}

type RunRequest = Pick<RunRequestedRecord, 'task' | 'branches' | 'eventId' | 'slot' | 'trust'>;

/**
 * Renders the files and variables of a run's job, without a request to any server. The first call
 * loads the templates.
 */
export function composeRunRenderer(config: Config, { platform, gatewayUrl }: Omit<JobSpecParts, 'lent'>) {
  const { agent, model: defaultModel = config.model.name } = chooseAgent(
    config.jobs,
    configuredProviders(config.model),
  );
  let current: CurrentTemplates | undefined;
  return async (
    { task, branches, eventId, slot, trust = 'stranger' }: RunRequest,
    token = '',
  ): Promise<PreparedJob> => {
    const [branch] = branches;
    if (task === undefined || branch === undefined) {
      throw new MeshError('record-invalid', { type: 'run-requested', problem: 'it names no task or no branch' });
    }
    const { runTemplates } = await import('../../templates/runs.ts');
    const { renderRun } = await import('../../../roles/runs/render.ts');
    const run = runIdOf(eventId, slot);
    const model = task.spec.model ?? defaultModel;
    const org = askingOrgOf(eventId);
    const repository = org === undefined ? repositoryOfUrl(task.spec.repositoryUrl) : accountOf(org);
    const spender = { general: generalOfSlot(slot), repository };
    const settings = {
      ...toolSettingsOf(config),
      run,
      branch,
      commitEmail: platform.addresses.commitEmail(task.spec.githubUser.toLowerCase()),
      agent,
      model,
      gatewayUrl: gatewayUrl(),
      ...(await modelSettingsOf(model, spender, config)),
    };
    current ??= runTemplates();
    const rendered = renderRun(task, settings, { templates: current(templatesOf(config)) });
    const { withNetwork } = await import('./job-network.ts');
    const isRemote = usesKubernetes(config.jobs);
    return withNetwork(
      { ...rendered, secrets: {}, deadlineMs: config.jobs.deadline, trust },
      {
        settings: processNetwork(),
        gatewayUrl: gatewayUrl(),
        toolsUrl: config.jobs.tools.url,
        token,
        isRemote,
        proxyFor,
      },
    );
  };
}

/** Returns the coding agent of this node's runs. */
export function agentOf({ jobs, model }: Pick<Config, 'jobs' | 'model'>): string {
  return chooseAgent(jobs, configuredProviders(model)).agent;
}

/** Mount point of the ConfigMaps that replace the templates that ship. */
const TEMPLATES_DIR = '/claude-templates';

function templatesOf({ jobs }: Pick<Config, 'jobs'>): string | undefined {
  return jobs.templatesDir ?? (existsSync(TEMPLATES_DIR) ? TEMPLATES_DIR : undefined);
}

function toolSettingsOf({ jobs: { tools } }: Pick<Config, 'jobs'>): ToolSettings {
  const { url, servers, allow, deny } = tools;
  const localServers = Object.fromEntries(servers.map(({ name, ...server }) => [name, server]));
  return { ...(url !== undefined && { toolsUrl: url }), localServers, allow, deny };
}

/**
 * Reads from the configuration how to speak to a model and how long its answers may be. Empty for a model that is not
 * configured.
 */
async function modelSettingsOf(
  name: string,
  spender: Pick<Spender, 'general' | 'repository'>,
  { model: configured }: Pick<Config, 'model'>,
): Promise<Pick<RunSettings, 'protocol' | 'answerTokens'>> {
  const offered = configuredProviders(configured);
  const models = offered.flatMap((provider) => provider.models);
  const found = modelForRun(name, spender, { models, budgets: budgetsOf(configured) });
  const provider = offered.find((each) => each.name === found?.choice.provider);
  if (found === undefined || provider === undefined) return {};
  const { protocolOf } = await import('../../model/protocols.ts');
  const { answerTokens } = found;
  return {
    protocol: protocolOf(provider) === 'responses' ? 'responses' : 'chat',
    ...(answerTokens !== undefined && { answerTokens }),
  };
}
