import { omitUndefined } from '#lib/omit-undefined.ts';
import { computeDigest } from '#protocols/ids.ts';
import { deriveAgentSessionId } from '#protocols/work/agent-session.ts';
import { type CodeRunSpec, type DocsRunSpec, isScheduled, type RunId, type RunTask } from '#protocols/work/run.ts';
import { JOB_PATHS, type JobSpec } from '#roles/ports/runs/jobs.ts';
import type { Templates } from '#roles/ports/templates.ts';
import { formatTagPrefix, formatTaskName } from '../run-branch.ts';
import { chooseGitSecret, formatSecretSteps, listGitSecrets, type SecretPlace } from './git-secrets.ts';
import { buildModelSecretEnv, buildModelUrlEnv } from './model-access.ts';
import { renderRunFiles } from './run-files.ts';
import { type AgentTools, resolveTools, type ToolSettings } from './tools.ts';

/** Settings of a run beside its task, from the configuration and from its records. */
export interface RunSettings extends ToolSettings {
  readonly run: RunId;
  /** `deriveRunBranch` of the request: every attempt writes to the same branch. */
  readonly branch: string;
  /** Author email of the run's commits. */
  readonly commitEmail: string;
  /** `claude`, `pi`, `codex`, `opencode`, `qwen`, or a command that reads its prompt from standard input. */
  readonly agent: string;
  /** Model for tasks that name none. */
  readonly model: string;
  /** URL of the model gateway for the job, without `/v1`. */
  readonly gatewayUrl: string;
  /** Protocol of the model's provider, for agents that support both. Default: chat completions. */
  readonly protocol?: 'responses' | 'chat';
  /** Maximum tokens per answer that the budgets allow. Default: the agent's own limit. */
  readonly answerTokens?: number;
  /** The repository's image, from `jobs.images`. */
  readonly image?: string;
  /** For the message of a job whose credential is missing. Default: Kubernetes. */
  readonly secretPlace?: SecretPlace;
}

/** The part of a job spec that depends on the task. */
export type RenderedRun = Pick<JobSpec, 'files' | 'image' | 'env' | 'gitSecrets' | 'envFromSecrets' | 'workspace'>;

/**
 * Renders a run's files and variables. Scripts get values as variables only; templates render text for the agent, and
 * JSON.
 * @throws MeshError `template-failed`, `tool-unknown`
 */
export function renderRun(task: RunTask, settings: RunSettings, parts: { readonly templates: Templates }): RenderedRun {
  const { kind, spec } = task;
  const model = spec.model ?? settings.model;
  const addresses = buildModelUrlEnv(settings.gatewayUrl);
  const tools = resolveTools(kind, settings, kind === 'code' ? spec : undefined);
  const common = {
    model,
    allow: tools.allow,
    deny: tools.deny,
    openai_url: addresses.OPENAI_BASE_URL,
    pi_api: settings.protocol === 'responses' ? 'openai-responses' : 'openai-completions',
    opencode_npm: settings.protocol === 'responses' ? '@ai-sdk/openai' : '@ai-sdk/openai-compatible',
  };
  const context = { ...common, ...(kind === 'code' ? buildCodeContext(spec, tools) : buildDocsContext(spec)) };
  const formatSteps = (scheme: string) =>
    formatSecretSteps(chooseGitSecret(scheme, spec.githubUser), settings.secretPlace ?? {});
  const env = {
    ...(kind === 'code' ? spec.env : {}),
    ...JOB_PATHS,
    ...addresses,
    AGENT: settings.agent,
    MODEL: model,
    SESSION_ID: deriveAgentSessionId(settings.run),
    BRANCH: settings.branch,
    ...omitUndefined({ MODEL_PROTOCOL: settings.protocol }),
    ...(settings.answerTokens !== undefined && { ANSWER_TOKENS: String(settings.answerTokens) }),
    REPO_URL: spec.repositoryUrl,
    GITHUB_USER: spec.githubUser.toLowerCase(),
    TOKEN_STEPS: formatSteps('https:'),
    SSH_KEY_STEPS: formatSteps('ssh:'),
    COMMIT_EMAIL: settings.commitEmail,
    WORK_DIR: spec.workingDirectory,
    ...(kind === 'code' ? buildCodeVariables(spec) : buildDocsVariables(spec)),
  };
  const reserved = { ...env, ...buildModelSecretEnv(''), GIT_TOKEN: '' };
  return {
    files: {
      ...renderRunFiles(kind, settings, context, parts),
      ...(kind === 'code' && spec.issue && { 'issue.md': `# ${spec.issue.title}\n\n${spec.issue.body}\n` }),
    },
    ...omitUndefined({ image: settings.image }),
    env,
    gitSecrets: listGitSecrets(task),
    envFromSecrets: kind === 'code' ? spec.envFromSecrets.filter(({ name }) => !(name in reserved)) : [],
    ...(kind === 'code' && { workspace: deriveWorkspaceName(spec) }),
  };
}

function buildDocsContext({
  repositoryUrl,
  workingDirectory,
  githubUser,
  sourceBranch,
  pullRequest,
  tag,
}: DocsRunSpec) {
  return {
    tag: tag ?? 'master',
    tag_prefix: formatTagPrefix(tag),
    repository_url: repositoryUrl,
    working_directory: workingDirectory,
    github_user: githubUser,
    source_branch: sourceBranch,
    pull_request: pullRequest ?? false,
  };
}

/** Variables of the templates of code runs: part of the released surface. */
function buildCodeContext(spec: CodeRunSpec, tools: AgentTools) {
  return {
    task_id: spec.taskId,
    task_name: formatTaskName(spec),
    is_issue: spec.issue !== undefined,
    is_scheduled: isScheduled(spec),
    service_name: spec.service,
    repository_url: spec.repositoryUrl,
    platform_repository_url: spec.docsRepositoryUrl,
    github_user: spec.githubUser,
    working_directory: spec.workingDirectory,
    tool_config: spec.toolConfig,
    local_tools: tools.localTools,
    remote_tools: tools.remoteTools,
    local_servers: tools.localServers,
    mcp_servers: tools.mcpServers,
    mcp_tools: tools.allow.filter((tool) => tool.startsWith('mcp__')),
    continue_session: spec.continueSession,
    context_version: spec.contextVersion,
    is_described_anew: spec.contextVersion > 1,
    prompt_modification: spec.promptModification ?? '',
  };
}

function buildDocsVariables({ sourceBranch, pullRequest, tag }: DocsRunSpec) {
  const change = pullRequest && {
    PULL_REQUEST: String(pullRequest.number),
    CHANGE_BASE: pullRequest.base,
    CHANGE_HEAD: pullRequest.head,
  };
  return { SOURCE_BRANCH: sourceBranch, ...omitUndefined({ TASK_TAG: tag }), ...change };
}

function buildCodeVariables(spec: CodeRunSpec) {
  return {
    CLAUDE_WORK_DIR: spec.workingDirectory,
    ...omitUndefined({ SOURCE_BRANCH: spec.targetBranch }),
    PLATFORM_URL: spec.docsRepositoryUrl,
    PLATFORM_BRANCH: spec.docsBranch,
    PLATFORM_DIR: spec.docsProjectDirectory,
    TASK_ID: formatTaskName(spec),
    ...omitUndefined({ TASK_TAG: spec.tag }),
    CONTINUE_SESSION: String(spec.continueSession),
    OVERWRITE_MEMORY: String(spec.overwriteMemory),
  };
}

/** One workspace for each branch. Only one run at a time writes to a branch (E3), so no two runs share a workspace. */
function deriveWorkspaceName(spec: CodeRunSpec): string {
  const { service, taskId, repositoryUrl, issue } = spec;
  const name = formatTaskName(spec);
  const digest = computeDigest(name === String(taskId) ? [repositoryUrl] : [repositoryUrl, name], 8);
  return `${service.slice(0, 40)}-${issue === undefined ? 'task' : 'issue'}-${taskId}-${digest}`;
}
