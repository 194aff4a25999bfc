import type { CommandTable } from '../../command.ts';
import { CONFIG_FILE } from '../options.ts';

export const INIT_COMMANDS: CommandTable = [
  {
    name: 'init',
    summary: 'Connect a node to GitHub or Gitea, and to a model',
    about:
      'Asks for what the options leave open, writes the configuration and its secrets, and waits for the first answered event. Options of `mindmesh run` are written to the file. Run it again to check or change the setup. Exits with 1 if a step stays open. See docs/getting-started.md.',
    operands: [
      {
        name: 'repository',
        help: 'OWNER/NAME, or the address of a repository or of one of its pull requests',
        many: true,
      },
    ],
    options: [
      {
        name: 'forge',
        type: 'text',
        choices: ['github', 'gitea'],
        help: 'what runs on your server, if it does not tell',
      },
      {
        name: 'token-file',
        type: 'text',
        value: 'FILE',
        help: 'token of the forge, - for standard input; without it, a GitHub App is created',
      },
      {
        name: 'effects',
        type: 'list',
        value: 'NAMES',
        help: 'what the mesh may write: all, none, or some of comments, reviews, labels, issues, checks, pullRequests, merges',
        fallback: 'comments,reviews,checks',
      },
      { name: 'webhook-url', type: 'text', value: 'URL', help: 'address at which the forge reaches this node' },
      { name: 'poll', type: 'switch', help: 'poll beside the webhook, as always at Gitea' },
      { name: 'poll-interval', type: 'text', value: 'TIME', help: 'time between two polls' },
      { name: 'provider', type: 'text', choices: ['openai', 'anthropic', 'none'], help: 'provider of the model' },
      {
        name: 'model-key-file',
        type: 'text',
        value: 'FILE',
        help: 'key of the model, - for standard input',
        fallback: '$OPENAI_API_KEY',
      },
      {
        name: 'owner-type',
        type: 'text',
        choices: ['org', 'user'],
        help: 'what owns the repositories, if GitHub does not tell',
      },
      { name: 'no-open', type: 'switch', help: 'print the link without opening a browser' },
      { name: 'no-wait', type: 'switch', help: 'do not wait for the node and its first event' },
      {
        name: 'timeout',
        type: 'text',
        value: 'TIME',
        help: 'limit of each wait, at most 24h',
        fallback: '1h on a terminal, else no waiting',
      },
      CONFIG_FILE,
    ],
    takesConfig: true,
    examples: [
      ['mindmesh init acme/app', 'Create a GitHub App for a repository'],
      ['mindmesh init https://git.example.com/acme/app', 'Connect to Gitea or Forgejo'],
      ['mindmesh init --effects all', 'Let the mesh also build and merge'],
    ],
    load: () => import('./init.ts'),
  },
];
