import { KINDS } from '#protocols/events/event-constants.ts';
import { renderCommonKeys } from './common-keys.ts';
import { SECTIONS } from './config.ts';
import { ENVIRONMENT, OTHER_VARIABLES } from './environment.ts';
import { FLAGS } from './flags.ts';
import { type KeyInfo, listAllKeys } from './keys.ts';
import { inlineCode, renderTable, toMarkdown } from './markdown.ts';

/** Renders docs/configuration.md from the schemas. */
export function renderReference(): string {
  const keys = listAllKeys();
  const overview = SECTIONS.map(({ name, about }) => [
    `[${inlineCode(name)}](#${name})`,
    toMarkdown(about.split(/(?<=\.) /)[0] ?? ''),
  ]);
  const sections = SECTIONS.flatMap((section) => {
    const own = keys.filter(
      ({ key }) =>
        key === section.name || (/^[.[]/.test(key.slice(section.name.length)) && key.startsWith(section.name)),
    );
    return [`## ${section.name}`, toMarkdown(section.about), ...own.map(renderKey)];
  });
  const blocks = [
    INTRODUCTION,
    renderCommonKeys(keys),
    FILE,
    '## Sections',
    renderTable(['Section', 'Purpose'], overview),
    SYNTAX,
    EVENT_KINDS,
    ...sections,
    renderVariables(),
    renderFlags(),
    '<!-- Generated from daemon/node/config by scripts/generate/configuration.ts: change the schemas there. -->',
  ];
  return `${blocks.join('\n\n')}\n`;
}

const INTRODUCTION = `# Configuration

This page lists every setting of a node. For the settings of a repository, in \`.mindmesh.yaml\`, see
[Repository settings](reference/repository-settings.md).

## Common keys

Most installations set only some of these keys. \`mindmesh init\` writes those for the forge, the model and the effects.`;

const FILE = `## The file

A node reads one YAML file: \`mindmesh.yaml\` in the working directory, or the file named by \`--config\` or
\`MINDMESH_CONFIG\`. Every key has a default, so an empty file is valid. A dotted key such as \`model.apiKey\` stands for
nested YAML, and \`[]\` stands for an item of a list:

\`\`\`yaml
node:
  name: server-1
model:
  apiKey: { env: OPENAI_API_KEY }
\`\`\`

A [flag](#flags-of-mindmesh-run) overrides an [environment variable](#environment-variables), which overrides the file.
[\`mindmesh.example.yaml\`](../mindmesh.example.yaml) is a longer example.

| Command | Purpose |
|---|---|
| \`mindmesh config validate\` | lists all problems, without starting a node |
| \`mindmesh config view\` | prints every value and its source |
| \`mindmesh config explain KEY\` | describes one key, and every way to set it |`;

const SYNTAX = `## Syntax

### Values

- Durations need a unit: \`500ms\`, \`30s\`, \`1h30m\`, \`7d\`.
- Sizes are \`25MiB\`, \`25MB\` or a number of bytes.
- Token counts are \`128k\`, \`1M\`, \`128_000\`, \`128,000\` or \`128000\`. \`k\` is 1000. Between braces, quote a comma.
- Booleans are \`on\`, \`yes\`, \`true\`, \`off\`, \`no\` or \`false\`.
- Other numbers may be quoted, but must not contain a comma: \`1000\`, \`0.15\`.
- Instead of a list, you can write a single value, or several names in one string: \`acme/api, acme/web\`.
- A key without a value gets its default, which for most budgets is no restriction.
  \`mindmesh config validate\` and \`mindmesh doctor\` warn of it. For an address to listen on, a route's conditions and
  schedule, a condition of \`showValues\`, and a list that restricts, such as \`namespaces\`, \`config validate\` exits
  with 2. The node starts, and \`mindmesh status\` warns.
- \`off\`, \`false\`, \`no\`, \`none\` and \`null\` disable \`mesh.expose\`, \`mesh.join\`, \`border.announce\` and
  \`approvals.always\`. As an address to listen on or a webhook secret, they are taken literally, and \`status\` warns.
- An unknown key is an error, which suggests the nearest known key.

The file may be UTF-8, or UTF-16 with a byte order mark, and may have any line endings.
Mistakes that YAML would misread, such as \`{port:8086}\` without a
space, are reported with their line number.

### Secrets

The configuration never contains a secret itself. Refer to one as \`{file: PATH}\` or \`{env: NAME}\`. Secrets are never
printed.

- A secret file must not be world-readable, or readable by a group that the node's user is not in.
- The file or variable must contain only the secret, on one line unless it is a PEM key. Surrounding whitespace and a byte
  order mark are ignored. \`NAME=VALUE\`, quotes, comments and invisible characters are errors.
- The node reloads a changed file within seconds. Only \`mesh.secret\` requires a restart. If the new secret is unusable, the
  node keeps the old one and logs the reason.

### Paths

| Path | Relative to |
|---|---|
| in the file | the directory of the file |
| \`node.keyFile\`, \`node.socket\`, \`http.auth.tokenFile\`, \`org.dir\`, \`org.issuerFile\` | the data directory |
| in a flag or variable | the working directory |

\`~\` and \`$HOME\` stand for the home directory of the user that runs the node.`;

const EVENT_KINDS = `### Event kinds

Every event has one of these kinds: ${KINDS.map(inlineCode).join(', ')}.`;

/** The pages list the event kinds once, and link to that list wherever they are the choices. */
export function areEventKinds(choices: readonly string[]): boolean {
  return choices.join() === KINDS.join();
}

function renderKey({ key, help, takes, fallback, variables, flags }: KeyInfo): string {
  const [, list = '', values = ''] = /^(list of )?(\w+(?: \| \w+)+)$/.exec(takes) ?? [];
  const choices = values === '' ? [] : values.split(' | ');
  const named = areEventKinds(choices) ? '[event kinds](#event-kinds)' : choices.map(inlineCode).join(', ');
  const facts = {
    Type: choices.length === 0 ? inlineCode(takes) : `${list || 'one of '}${named}`,
    Default: fallback === undefined ? '' : inlineCode(formatDefault(fallback)),
    Variable: variables.map(({ name }) => inlineCode(name)).join(', '),
    Flag: flags.map(({ name }) => inlineCode(`--${name}`)).join(', '),
  };
  const line = Object.entries(facts).flatMap(([label, text]) => (text === '' ? [] : `**${label}:** ${text}.`));
  return [`### \`${key}\``, renderHelp(help, choices), line.join(' ')].filter((part) => part !== '').join('\n\n');
}

/** A sentence that starts with `CHOICE: ` starts an item of a list. */
function renderHelp(help: string, choices: readonly string[]): string {
  if (choices.length === 0) return toMarkdown(help);
  const [lead = '', ...items] = toMarkdown(help).split(new RegExp(`(?<=\\.) (?=(?:${choices.join('|')}): )`));
  return `${lead}\n\n${items.map((item) => item.replace(/^\w+/, '- `$&`')).join('\n')}`.trim();
}

/** The spaces let a long list wrap. */
function formatDefault(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value).replaceAll('","', '", "');
}

function renderVariables(): string {
  const rows = [
    ...OTHER_VARIABLES.map(({ name, help }) => [inlineCode(name), '', toMarkdown(help)]),
    ...ENVIRONMENT.map(({ name, key, help = '' }) => [inlineCode(name), inlineCode(key), toMarkdown(help)]),
  ];
  return [
    '## Environment variables',
    'Only these variables set keys. An empty variable counts as not set.',
    renderTable(['Variable', 'Key', 'Notes'], rows),
  ].join('\n\n');
}

function renderFlags(): string {
  const rows = FLAGS.map(({ name, value, key, help, many }) => [
    inlineCode(`--${name} ${value}`),
    inlineCode(key),
    many ? `${help}; may be repeated` : help,
  ]);
  return ['## Flags of `mindmesh run`', renderTable(['Flag', 'Key', 'Meaning'], rows)].join('\n\n');
}
