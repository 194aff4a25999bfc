import type { Command, CommandTable } from '../../command.ts';
import { BY, CURSOR, DAEMON_OPTIONS, LIMIT, QUERY_OPTIONS, REPOSITORY, WATCHABLE_QUERY_OPTIONS } from '../options.ts';
import { pickArgs } from '../requests.ts';
import { createListLoader, createViewLoader } from '../view-command.ts';

const RUN_USER = {
  name: 'github-user',
  type: 'text',
  value: 'LOGIN',
  help: 'GitHub user whose Secret grants access to the repository',
  fallback: 'git config github.user, otherwise the repository owner',
} as const;

const RUN = { name: 'run', help: 'run name, or a unique prefix or suffix', required: true } as const;

const LOGS_OPTIONS = [
  { name: 'follow', short: 'f', type: 'switch', help: 'stream the log until the run ends or Ctrl-C' },
  { name: 'raw', type: 'switch', help: "print the job's output unformatted" },
  ...DAEMON_OPTIONS,
] as const;

const DRY_RUN = {
  name: 'dry-run',
  type: 'switch',
  help: "print the agent's files and objects without starting it",
} as const;

const TAG = { name: 'tag', type: 'text', value: 'NAME', help: 'task list in tasks.json', fallback: 'master' } as const;

/** Start coding agents, and watch and control their runs. */
export const RUNS_COMMANDS: CommandTable = [
  {
    name: 'runs',
    summary: 'List active coding agent runs and their progress',
    isList: true,
    options: [
      { name: 'all', type: 'switch', help: 'include finished runs' },
      LIMIT,
      CURSOR,
      ...WATCHABLE_QUERY_OPTIONS,
    ],
    load: createListLoader(
      'runs',
      (args) => pickArgs(args, 'all'),
      async () => (await import('./runs-view.ts')).runsRendering,
    ),
  },
  {
    name: 'runs logs',
    summary: 'Print the agent log of a run',
    about:
      "Shows messages, tool calls and usage. Only orchestrators in the run's cluster have the log. Alias: `jobs logs`.",
    operands: [RUN],
    options: LOGS_OPTIONS,
    examples: [['mindmesh runs logs -f 3f2a', 'Follow a run across all attempts until it ends']],
    listedBy: 'runs --all',
    load: () => import('./logs.ts'),
  },
  {
    name: 'runs output',
    summary: "Print a run's last output, transcript or patch",
    operands: [RUN],
    options: [
      { name: 'transcript', type: 'switch', help: "print the job's full output, up to the last 4 MiB" },
      { name: 'patch', type: 'switch', help: "print the diff of the run's branch against its base branch" },
      ...DAEMON_OPTIONS,
    ],
    examples: [['mindmesh runs output --patch 3f2a | git apply', 'Apply the changes to the current checkout']],
    listedBy: 'runs --all',
    load: () => import('./output.ts'),
  },
  {
    name: 'runs editor',
    summary: "Open an editor in a run's workspace",
    about:
      'Prints a local URL and a password, and serves the editor until Ctrl-C. The run must have started with jobs.editor.enabled. The agent commits your changes along with its own.',
    operands: [RUN],
    options: [
      { name: 'port', type: 'number', value: 'N', help: 'local port', fallback: 'any free port' },
      ...QUERY_OPTIONS,
    ],
    examples: [['mindmesh runs editor 3f2a --port 8443', 'Serve the editor at http://127.0.0.1:8443/']],
    listedBy: 'runs',
    load: () => import('./editor.ts'),
  },
  {
    name: 'runs suspend',
    summary: 'Suspend a run, keeping its branch and commits',
    operands: [RUN],
    options: [BY, ...QUERY_OPTIONS],
    listedBy: 'runs',
    load: createOrderLoader('pause'),
  },
  {
    name: 'runs resume',
    summary: 'Resume a suspended run from its branch',
    operands: [RUN],
    options: [BY, ...QUERY_OPTIONS],
    listedBy: 'runs',
    load: createOrderLoader('resume'),
  },
  {
    name: 'runs cancel',
    summary: 'Cancel a run permanently; pushed commits remain',
    operands: [RUN],
    options: [BY, ...QUERY_OPTIONS],
    listedBy: 'runs',
    load: createOrderLoader('cancel'),
  },
  { name: 'task', summary: 'Start a coding agent on a task' },
  {
    name: 'task docs',
    summary: "Start a coding agent to document a repository's tasks",
    about:
      'The repository must contain .taskmaster/tasks/tasks.json. The agent opens a pull request against the source branch. Omitted options are read from the current checkout.',
    options: [
      {
        name: 'working-directory',
        type: 'text',
        value: 'DIR',
        help: 'directory that contains .taskmaster',
        fallback: '.',
      },
      TAG,
      { name: 'model', type: 'text', value: 'NAME', help: 'model for the agent' },
      { name: 'repository-url', type: 'text', value: 'URL', help: 'repository URL', fallback: 'origin' },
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
      ...QUERY_OPTIONS,
    ],
    examples: [['mindmesh task docs --working-directory _projects/trader --model opus', 'Run from a checkout']],
    load: () => import('./task-docs.ts'),
  },
  {
    name: 'task code',
    summary: 'Start a coding agent to implement a task on its own branch',
    about:
      'The task is described in .taskmaster/docs/task-ID/ of the platform repository. The branch is feature/task-ID-implementation; later runs continue on it.',
    operands: [{ name: 'id', help: 'task number, or a subtask like 3.2', required: true }],
    options: [
      TAG,
      { name: 'service', type: 'text', value: 'NAME', help: 'service to work on' },
      { name: 'repo', type: 'text', value: 'URL', help: 'platform repository, which describes the task' },
      { name: 'docs-repository-url', type: 'text', value: 'URL', help: 'alias for --repo' },
      {
        name: 'repository-url',
        type: 'text',
        value: 'URL',
        help: 'target repository for the code',
        fallback: '--repo',
      },
      RUN_USER,
      { name: 'model', type: 'text', value: 'NAME', help: 'model for the agent' },
      {
        name: 'working-directory',
        type: 'text',
        value: 'DIR',
        help: 'working directory of the agent',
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
        help: 'base branch of the work and of the pull request',
        fallback: 'the default branch of the repository',
      },
      { name: 'tool-config', type: 'text', choices: ['minimal', 'default', 'advanced'], help: 'MCP tool preset' },
      { name: 'local-tools', type: 'list', value: 'A,B', help: 'additional local MCP tools' },
      { name: 'remote-tools', type: 'list', value: 'A,B', help: 'additional remote MCP tools' },
      {
        name: 'context-version',
        type: 'number',
        value: 'N',
        help: 'version of the task description; increment it after each change',
      },
      { name: 'prompt-modification', type: 'text', value: 'TEXT', help: 'additional instructions for the agent' },
      { name: 'continue-session', type: 'switch', help: 'continue the conversation of the previous run' },
      { name: 'overwrite-memory', type: 'switch', help: 'overwrite CLAUDE.md' },
      { name: 'env', type: 'list', value: 'K=V,…', help: 'additional environment variables for the agent' },
      {
        name: 'env-from-secrets',
        type: 'list',
        value: 'NAME:SECRET:KEY,…',
        help: 'environment variables from Secrets',
      },
      DRY_RUN,
      BY,
      ...QUERY_OPTIONS,
    ],
    examples: [
      [
        'mindmesh task code 1 --service api --repo https://github.com/acme/specs',
        'Implement task 1 and open a pull request',
      ],
    ],
    load: () => import('./task-code.ts'),
  },
  { name: 'jobs', summary: 'Print the log of a run (alias for `runs logs`)' },
  {
    name: 'jobs logs',
    summary: 'Alias for `runs logs`',
    operands: [RUN],
    options: LOGS_OPTIONS,
    listedBy: 'runs --all',
    load: () => import('./logs.ts'),
  },
  {
    name: 'locks',
    summary: 'List branch locks and the runs waiting for them',
    about: "A run acquires all its branches at once, oldest run first. The repository's home cluster grants the locks.",
    isList: true,
    options: [REPOSITORY, ...WATCHABLE_QUERY_OPTIONS],
    load: createViewLoader(
      (client, args) => client.locks(pickArgs(args, 'repository')),
      async () => (await import('./locks-view.ts')).locksRendering,
    ),
  },
];

function createOrderLoader(order: 'pause' | 'resume' | 'cancel'): Command['load'] {
  return createViewLoader(
    async (client, args, terminal) => (await import('./order.ts')).orderRun(client, order, args, terminal),
    async () => (await import('../../views/sessions.ts')).orderedRendering,
  );
}
