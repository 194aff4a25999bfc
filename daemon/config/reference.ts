import { SECTIONS } from './config.ts';
import { ENVIRONMENT, OTHER_VARIABLES } from './environment.ts';
import { FLAGS } from './flags.ts';
import { type KeyInfo, listAllKeys } from './keys.ts';

/** Renders docs/configuration.md from the schemas. */
export function renderReference(): string {
  const keys = listAllKeys();
  const sections = SECTIONS.map((section) => {
    const own = keys.filter(
      ({ key }) =>
        key === section.name || (/^[.[]/.test(key.slice(section.name.length)) && key.startsWith(section.name)),
    );
    return [`## ${section.name}`, section.about, ...own.map(renderKey)].join('\n\n');
  });
  return `${[INTRODUCTION, ...sections, renderVariables(), renderFlags()].join('\n\n')}\n`;
}

const INTRODUCTION = `<!-- Generated from daemon/config by scripts/generate-configuration.ts: change the schemas there. -->

# Configuration

A node reads one YAML file: \`mindmesh.yaml\` in the working directory, or the file named by \`--config\` or \`MINDMESH_CONFIG\`. Every key has a
default, so an empty file is valid. \`mindmesh.example.yaml\` shows the most common keys.

| command | what it does |
|---|---|
| \`mindmesh config validate\` | lists every problem at once, without starting anything |
| \`mindmesh config view\` | prints every value and where it came from |
| \`mindmesh config explain KEY\` | prints one key with everything that can set it |

**Precedence:** flag, environment variable, file, default.

**Values**

- Durations have units: \`500ms\`, \`30s\`, \`1h30m\`, \`7d\`. Sizes are \`25MiB\`, \`25MB\` or a number of bytes.
- Booleans accept \`on\`, \`yes\`, \`true\`, \`off\`, \`no\` and \`false\`. Numbers may be quoted, and have no comma: \`1000\`, \`0.15\`.
- A list may be a single value, or several names in one string: \`acme/api, acme/web\`.
- Unknown keys are errors that name the nearest known key. A known key without a value counts as not set.
- The file may be UTF-8 or UTF-16, with any line endings. Mistakes that YAML would misread, like \`{port:8086}\` without a space, are errors with
  their line.

**Secrets**

- The file never contains secrets, only references: \`{file: PATH}\` or \`{env: NAME}\`. Secrets are never printed.
- A secret file must not be readable by everyone, nor by a group that the process is not in.
- The file or variable contains only the secret, on one line; a PEM key has several. Surrounding blank lines, spaces and a byte order mark are
  ignored. \`NAME=VALUE\`, quotes, comments and invisible characters are errors.
- A changed file is used within seconds, without a restart; only \`mesh.secret\` needs one. While a new secret is unusable, the old one stays in
  use, and the log says why.

**Paths** are relative to the configuration file; \`keyFile\`, \`socket\` and \`tokenFile\` to the data directory; paths in flags and variables to
the working directory. \`~\` and \`$HOME\` are the home directory of the user that runs the node.

**Environment:** only the variables listed below are read. Empty ones count as not set.`;

function renderKey({ key, help, takes, fallback, variables, flags }: KeyInfo): string {
  const facts = [
    `Type: ${inlineCode(takes)}.`,
    ...(fallback === undefined
      ? []
      : [`Default: ${inlineCode(typeof fallback === 'string' ? fallback : JSON.stringify(fallback))}.`]),
    ...(variables.length === 0 ? [] : [`Variable: ${variables.map(({ name }) => inlineCode(name)).join(', ')}.`]),
    ...(flags.length === 0 ? [] : [`Flag: ${flags.map(({ name }) => inlineCode(`--${name}`)).join(', ')}.`]),
  ];
  return [`### \`${key}\``, help, facts.join(' ')].filter((part) => part !== '').join('\n\n');
}

function renderVariables(): string {
  const rows = [
    ...OTHER_VARIABLES.map(({ name, help }) => [inlineCode(name), '', help]),
    ...ENVIRONMENT.map(({ name, key, help = '' }) => [inlineCode(name), inlineCode(key), help]),
  ];
  return ['## Environment variables', renderTable(['variable', 'key', 'notes'], rows)].join('\n\n');
}

function renderFlags(): string {
  const rows = FLAGS.map(({ name, value, key, help, many }) => [
    inlineCode(`--${name} ${value}`),
    inlineCode(key),
    many ? `${help}; may be repeated` : help,
  ]);
  return ['## Flags of `mindmesh run`', renderTable(['flag', 'key', 'meaning'], rows)].join('\n\n');
}

function renderTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.map(escapeCell).join(' | ')} |`).join('\n');
}

function escapeCell(text: string): string {
  return text.replaceAll('|', '\\|');
}

function inlineCode(text: string): string {
  return `\`${text}\``;
}
