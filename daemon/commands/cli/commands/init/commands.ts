import type { CommandTable } from '../../command.ts';
import { CONFIG_FILE } from '../options.ts';

export const INIT_COMMANDS: CommandTable = [
  {
    name: 'init',
    summary: 'Connect a node or a cluster to a forge, alerts and a model',
    featured: 'start',
    about:
      'Prompts for any missing options, writes the configuration and its secrets, and waits until the first event is processed. Options of `mindmesh run` are saved in the file. Run it again to check or change the setup. Exits with 1 if a step is incomplete. See docs/getting-started.md.',
    operands: [
      {
        name: 'repository',
        help: 'OWNER/NAME, or the URL of a repository or pull request',
        many: true,
      },
    ],
    options: [
      {
        name: 'alerts',
        type: 'switch',
        help: 'investigate alerts: create a secret for Alertmanager, and let generals read Kubernetes and the repositories that you name, if any',
      },
      {
        name: 'lend',
        type: 'switch',
        help: 'need no repository, because the node lends its generals to partners (docs/organisations.md)',
      },
      {
        name: 'forge',
        type: 'text',
        choices: ['github', 'gitea'],
        help: 'type of forge, if it cannot be detected',
      },
      {
        name: 'token-file',
        type: 'text',
        value: 'FILE',
        help: 'file with the forge token, or - for standard input (default: create a GitHub App)',
      },
      {
        name: 'effects',
        type: 'list',
        value: 'NAMES',
        help: 'what the mesh may write: all, none, or any of comments, reviews, labels, issues, checks, pullRequests, merges',
        fallback: 'comments,reviews,checks',
      },
      { name: 'webhook-url', type: 'text', value: 'URL', help: 'URL at which the forge reaches this node' },
      { name: 'poll', type: 'switch', help: 'poll in addition to the webhook (the default for Gitea)' },
      { name: 'poll-interval', type: 'text', value: 'TIME', help: 'time between polls' },
      { name: 'provider', type: 'text', choices: ['openai', 'anthropic', 'none'], help: 'model provider' },
      {
        name: 'model-key-file',
        type: 'text',
        value: 'FILE',
        help: 'file with the model’s API key, or - for standard input; Anthropic’s may be in $ANTHROPIC_API_KEY',
        fallback: '$OPENAI_API_KEY',
      },
      {
        name: 'model-workspace',
        type: 'text',
        value: 'ID',
        help: 'Anthropic workspace, for a key that has none',
        fallback: '$ANTHROPIC_WORKSPACE_ID',
      },
      {
        name: 'owner-type',
        type: 'text',
        choices: ['org', 'user'],
        help: 'type of account that owns the repositories, if it cannot be detected',
      },
      {
        name: 'chat',
        type: 'text',
        value: 'CHANNEL',
        help: 'where notices go: slack:#NAME or discord:#NAME; a pattern like slack:#inc-* only takes questions',
      },
      { name: 'chat-token-file', type: 'text', value: 'FILE', help: 'file with the token of the chat bot' },
      {
        name: 'chat-askers',
        type: 'list',
        value: 'IDS',
        help: 'ids of the Slack members and user groups who may ask questions in the channel, in addition to those listed',
      },
      {
        name: 'chat-app-token-file',
        type: 'text',
        value: 'FILE',
        help: 'file with the Slack app’s app-level token, or - for standard input; required for questions',
      },
      {
        name: 'helm',
        type: 'text',
        value: 'FILE',
        help: 'set up Kubernetes: edit this file of Helm values, and write keys/ beside it',
      },
      {
        name: 'new-keys',
        type: 'list',
        value: 'NAMES',
        help: 'with --helm: the files in keys/ that you have changed, and that replace the keys of the install',
      },
      {
        name: 'bootstrap',
        type: 'text',
        value: 'DIR',
        help: 'set up Kubernetes: write the directory for bootstrap-org.sh',
      },
      { name: 'tailnet-key', type: 'text', value: 'FILE', help: 'file with the auth key of a tailnet, for Kubernetes' },
      { name: 'headscale', type: 'text', value: 'URL', help: 'your own Headscale server, for Kubernetes' },
      { name: 'no-open', type: 'switch', help: 'print the link without opening a browser' },
      { name: 'no-wait', type: 'switch', help: 'do not wait for the node and its first event' },
      {
        name: 'timeout',
        type: 'text',
        value: 'TIME',
        help: 'how long to wait for each step, at most 24h',
        fallback: '1h in a terminal, otherwise no waiting',
      },
      CONFIG_FILE,
    ],
    takesConfig: true,
    examples: [
      ['mindmesh init acme/app', 'Create a GitHub App for a repository'],
      ['mindmesh init https://git.example.com/acme/app', 'Connect to Gitea or Forgejo'],
      ['mindmesh init acme/app --helm acme/values.yaml', 'Prepare an install in Kubernetes'],
      ['mindmesh init --alerts', 'Investigate alerts, without a repository'],
      ['mindmesh init --lend --org globex', 'Lend generals to partners, without a repository'],
      ['mindmesh init --effects all', 'Also allow the mesh to open and merge pull requests'],
    ],
    load: () => import('./init.ts'),
  },
];
