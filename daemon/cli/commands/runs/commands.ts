import type { Command } from '../../command.ts';
import { ASKS_DAEMON, BY, CURSOR, DAEMON, LIMIT, WATCHES_DAEMON } from '../options.ts';
import { given } from '../requests.ts';
import { list, view } from '../view-command.ts';

const RUN_USER = {
  name: 'github-user',
  type: 'text',
  value: 'LOGIN',
  help: 'user whose Secret gives access to the repository',
  fallback: 'github.user of git, else the owner of the repository',
} as const;

const RUN = { name: 'run', help: 'name of the run, or its beginning or end', required: true } as const;

const LOGS = [
  { name: 'follow', short: 'f', type: 'switch', help: 'continue until the run has ended, or ctrl-C' },
  { name: 'raw', type: 'switch', help: 'print every line as the job wrote it' },
  ...DAEMON,
] as const;

const DRY_RUN = {
  name: 'dry-run',
  type: 'switch',
  help: 'show all files and objects that the agent would get; nothing is started',
} as const;

/** Start coding agents, and watch and control their runs. */
export const RUNS_COMMANDS: readonly Command[] = [
  {
    name: 'task docs',
    summary: 'let a coding agent document the tasks of a repository',
    about:
      'The repository must contain .taskmaster/tasks/tasks.json. The documentation arrives as a pull request to the source branch. Options that are not given are taken from the checkout.',
    options: [
      {
        name: 'working-directory',
        type: 'text',
        value: 'DIR',
        help: 'directory that contains .taskmaster',
        fallback: '.',
      },
      { name: 'model', type: 'text', value: 'NAME', help: 'model of the agent' },
      { name: 'repository-url', type: 'text', value: 'URL', help: 'address of the repository', fallback: 'origin' },
      {
        name: 'source-branch',
        type: 'text',
        value: 'BRANCH',
        help: 'branch to start from',
        fallback: 'the current branch',
      },
      RUN_USER,
      DRY_RUN,
      BY,
      ...ASKS_DAEMON,
    ],
    examples: [['mindmesh task docs --working-directory _projects/trader --model opus', 'from a checkout']],
    load: () => import('./task-docs.ts'),
  },
  {
    name: 'task code',
    summary: 'let a coding agent implement one task, on a branch of its own',
    about:
      'The task is described in .taskmaster/docs/task-ID/ of the platform repository. The branch is feature/task-ID-implementation; a later run continues there.',
    operands: [{ name: 'id', help: 'number of the task', required: true }],
    options: [
      { name: 'service', type: 'text', value: 'NAME', help: 'service to work on' },
      { name: 'repo', type: 'text', value: 'URL', help: 'platform repository, which describes the task' },
      { name: 'docs-repository-url', type: 'text', value: 'URL', help: 'same as --repo' },
      { name: 'repository-url', type: 'text', value: 'URL', help: 'repository for the code', fallback: '--repo' },
      RUN_USER,
      { name: 'model', type: 'text', value: 'NAME', help: 'model of the agent' },
      {
        name: 'working-directory',
        type: 'text',
        value: 'DIR',
        help: 'directory the agent works in',
        fallback: '.',
      },
      {
        name: 'docs-project-directory',
        type: 'text',
        value: 'DIR',
        help: 'directory that contains .taskmaster',
        fallback: '.',
      },
      {
        name: 'docs-branch',
        type: 'text',
        value: 'BRANCH',
        help: 'branch of the platform repository',
        fallback: 'main',
      },
      {
        name: 'target-branch',
        type: 'text',
        value: 'BRANCH',
        help: 'branch to start from, and to open the pull request against',
        fallback: 'the default branch of the repository',
      },
      { name: 'tool-config', type: 'text', choices: ['minimal', 'default', 'advanced'], help: 'set of MCP tools' },
      { name: 'local-tools', type: 'list', value: 'A,B', help: 'additional MCP tools that run beside the agent' },
      { name: 'remote-tools', type: 'list', value: 'A,B', help: 'additional MCP tools that are served elsewhere' },
      {
        name: 'context-version',
        type: 'number',
        value: 'N',
        help: 'version of the task description; increase it when the description changes',
      },
      { name: 'prompt-modification', type: 'text', value: 'TEXT', help: 'additional instructions for the agent' },
      { name: 'continue-session', type: 'switch', help: 'continue the conversation of the previous run' },
      { name: 'overwrite-memory', type: 'switch', help: 'overwrite CLAUDE.md' },
      { name: 'env', type: 'list', value: 'K=V,…', help: 'additional environment variables of the agent' },
      {
        name: 'env-from-secrets',
        type: 'list',
        value: 'NAME:SECRET:KEY,…',
        help: 'environment variables from Secrets',
      },
      DRY_RUN,
      BY,
      ...ASKS_DAEMON,
    ],
    examples: [['mindmesh task code 1 --service api --repo https://github.com/acme/specs', 'opens a pull request']],
    load: () => import('./task-code.ts'),
  },
  {
    name: 'runs',
    summary: 'list coding agents at work, and their progress',
    options: [{ name: 'all', type: 'switch', help: 'include runs that have ended' }, LIMIT, CURSOR, ...WATCHES_DAEMON],
    load: list(
      'runs',
      (args) => given(args, 'all'),
      async () => (await import('../../views/runs.ts')).runsRendering,
    ),
  },
  {
    name: 'runs logs',
    summary: 'print what the agent of a run says and does',
    about:
      'Shows messages, tool calls and usage. Only orchestrators of the run’s cluster have the log. `jobs logs` is the same command.',
    operands: [RUN],
    options: LOGS,
    examples: [['mindmesh runs logs -f 3f2a', 'until the run has ended, through all its attempts']],
    listedBy: 'runs --all',
    load: () => import('./logs.ts'),
  },
  {
    name: 'jobs logs',
    summary: 'same as `runs logs`',
    operands: [RUN],
    options: LOGS,
    listedBy: 'runs --all',
    load: () => import('./logs.ts'),
  },
  {
    name: 'runs output',
    summary: 'print the end of a run’s output, all of it, or its changes',
    operands: [RUN],
    options: [
      { name: 'transcript', type: 'switch', help: 'all output of the job, the newest 4 MiB' },
      { name: 'patch', type: 'switch', help: 'changes of the run’s branch against the branch it started from' },
      ...DAEMON,
    ],
    examples: [['mindmesh runs output --patch 3f2a | git apply', 'apply the changes to this checkout']],
    listedBy: 'runs --all',
    load: () => import('./output.ts'),
  },
  {
    name: 'runs editor',
    summary: 'open an editor where the agent of a run works',
    about:
      'Prints a local address and a password, and serves the editor until ctrl-C. The run needs jobs.editor.enabled when it starts. The agent commits your changes together with its own.',
    operands: [RUN],
    options: [{ name: 'port', type: 'number', value: 'N', help: 'local port', fallback: 'a free one' }, ...ASKS_DAEMON],
    examples: [['mindmesh runs editor 3f2a --port 8443', 'then open http://127.0.0.1:8443/']],
    listedBy: 'runs',
    load: () => import('./editor.ts'),
  },
  {
    name: 'runs suspend',
    summary: 'suspend a run; it keeps its branch and commits',
    operands: [RUN],
    options: [BY, ...ASKS_DAEMON],
    listedBy: 'runs',
    load: orderRun('pause'),
  },
  {
    name: 'runs resume',
    summary: 'continue a suspended run from the state of its branch',
    operands: [RUN],
    options: [BY, ...ASKS_DAEMON],
    listedBy: 'runs',
    load: orderRun('resume'),
  },
  {
    name: 'runs cancel',
    summary: 'end a run for good; pushed commits stay',
    operands: [RUN],
    options: [BY, ...ASKS_DAEMON],
    listedBy: 'runs',
    load: orderRun('cancel'),
  },
];

function orderRun(order: 'pause' | 'resume' | 'cancel'): Command['load'] {
  return view(
    async (client, args, terminal) => (await import('./order.ts')).orderRun(client, order, args, terminal),
    async () => (await import('../../views/sessions.ts')).orderedRendering,
  );
}
