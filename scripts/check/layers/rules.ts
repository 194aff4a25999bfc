import { CAPABILITIES } from '../../../daemon/node/agents.ts';
import { ERRORS } from '../../../protocols/errors.ts';

/** Which files may import which. A file belongs to the first room that matches, so more specific rooms come first. */
export interface ImportRule {
  /** Prefix of a path; `*` stands for one name. */
  readonly path: string;
  /** Prefixes of the paths that the room's files may import; `OWN` is the room itself, with `*` filled in. */
  readonly imports: readonly string[];
  /** Exceptions from `imports`, other than from `OWN`. */
  readonly except?: readonly string[];
}

/** Exports of a file that only some files may import. */
interface Restriction {
  readonly file: string;
  readonly names: readonly string[];
  /** Prefixes of paths. */
  readonly importers: readonly string[];
}

export interface LayerRules {
  readonly rooms: readonly ImportRule[];
  /** The top-level directories of the source. Others import them by the names that `imports` in package.json gives. */
  readonly layers: readonly string[];
  /** Prefixes of the paths that every room may import. */
  readonly common: readonly string[];
  /** The ways to read a repository past the gate (T17). */
  readonly restricted: readonly Restriction[];
  /** Prefixes of the files that access time, chance and the outside world only through roles/ports/. */
  readonly pure: readonly string[];
  /** The modules of Node that they may import. */
  readonly pureBuiltins: readonly string[];
  /** Package (or `@scope/*`) → the paths that may import it. */
  readonly homes: Readonly<Record<string, readonly string[]>>;
  /** Files that may import modules whose names are computed at run time. */
  readonly computed: readonly string[];
  /** Rooms whose files may import any package in package.json. */
  readonly anyPackage: readonly string[];
  /** Directories whose subdirectories must not import each other, directly or through others. */
  readonly acyclic: readonly string[];
  /** Literals that only the adapter and the table of a forge may contain. */
  readonly forgeWords: {
    readonly pattern: RegExp;
    readonly under: readonly string[];
    readonly except: readonly string[];
  };
}

export const OWN = '.';

const RULES_AND_PORTS = ['protocols/', 'roles/ports/', 'roles/policy/', 'roles/text/', 'roles/background/'];
const MESH = [...RULES_AND_PORTS, 'roles/replica/', 'roles/aggregator/', 'roles/orchestrator/', 'roles/general/'];
/** Each may import only those before it. */
const AGENT_ORDER = [
  'context',
  'repository',
  'cluster',
  'runtime',
  'services',
  ...CAPABILITIES.map(({ name }) => name),
].map((name) => `agents/${name}/`);
const ADAPTER = [OWN, 'protocols/', 'roles/ports/', 'daemon/node/config/', 'daemon/adapters/network/', 'package.json'];
const FILTER = 'roles/text/secrets/redact.ts';
const DIFFS = 'roles/text/diff/';
/** Where Markdown may be truncated so that its code stays code. */
const CUT = 'roles/text/markdown/clip-markdown.ts';
/** A workspace masks the values of key files itself, so that no caller of a command can forget that. */
const KEYS = ['key-files', 'known-keys', 'mask-keys', 'own-secrets'].map((name) => `roles/text/secrets/${name}.ts`);
/** For code that handles large bodies. */
const GARBAGE = 'daemon/adapters/runtime/garbage.ts';
const GIT = [...ADAPTER, DIFFS, ...KEYS, 'roles/policy/failure.ts'];
const COMPOSITION = {
  imports: ['protocols/', 'roles/', 'agents/', 'operator/', 'daemon/'],
  except: ['daemon/commands/cli/', 'daemon/commands/dev/', 'daemon/main.ts'],
};
const COMMAND = [
  'daemon/commands/cli/',
  'protocols/',
  'daemon/node/config/',
  'daemon/adapters/network/',
  'package.json',
];
/** Commands that start nodes: one in this process (`run`), or several in processes of their own (`dev`). */
const STARTER = [...COMMAND, 'daemon/node/node.ts', 'daemon/node/lifecycle.ts', 'daemon/commands/dev/'];
/** Composes processes, not parts: starts nodes and talks to them like the command line does. */
const DEV = [
  OWN,
  'protocols/',
  'daemon/node/config/',
  'daemon/node/lifecycle.ts',
  'daemon/commands/cli/client/client.ts',
  'daemon/commands/cli/client/dev-pointer.ts',
  'daemon/adapters/mesh/identity.ts',
  'daemon/adapters/forges/sample/sample-change.ts',
  'daemon/adapters/kube/sample-incident.ts',
  // Keys and credentials of two organisations.
  'daemon/adapters/credentials/',
];

/** A part of the command line that may import more than the others. */
const command = (path: string, more: readonly string[]): ImportRule => ({
  path: `daemon/commands/cli/${path}`,
  imports: [...COMMAND, ...more],
});

const GATE = 'agents/context/gate/';
/** These define, implement and connect the raw ports. Others cannot name their types, so no part can have one. */
const PORT_OWNERS = [GATE, 'roles/ports/', 'daemon/', 'bench/', 'scripts/'];
const WORKING_COPY = 'agents/develop/developer/tools/working-copy.ts';
const PAST_THE_GATE: readonly Restriction[] = [
  { file: 'roles/ports/forge/forge.ts', names: ['Forge'], importers: [...PORT_OWNERS, 'roles/aggregator/'] },
  {
    file: 'roles/ports/forge/platform.ts',
    names: ['Platform', 'Platforms', 'PlatformClient'],
    importers: [...PORT_OWNERS, 'operator/work/scheduled-repository.ts'],
  },
  { file: 'roles/ports/code/git-reader.ts', names: ['GitReader'], importers: PORT_OWNERS },
  {
    file: 'roles/ports/code/workspace.ts',
    names: ['Workspaces', 'Workspace', 'BaseFile'],
    importers: [...PORT_OWNERS, WORKING_COPY],
  },
  {
    file: 'roles/ports/code/sources.ts',
    names: ['Sources'],
    // The index has only readable, masked files.
    importers: [...PORT_OWNERS, 'agents/runtime/tools/code-search.ts'],
  },
  {
    file: `${GATE}gate-forge.ts`,
    names: ['bypassGate'],
    importers: [
      GATE,
      // These read the files that decide what is excluded, masked or protected.
      'agents/context/settings/',
      'agents/context/task/key-mask.ts',
      'agents/repository/briefing/rule-paths.ts',
      'agents/runs/hidden-files.ts',
      // These need exact bytes, to validate a suggestion and to append a test.
      'agents/review/publishing/change-lines.ts',
      'agents/develop/developer/fix/proven-tests.ts',
      // The fixed rules must see a committed key.
      'agents/runtime/rules/offline-answer.ts',
      // The rule for the sources of packages needs no model, so it reads excluded lock files too.
      'agents/context/task/lock-files.ts',
      // It applies the file rules to logs.
      'agents/develop/checks/failed-checks.ts',
    ],
  },
  {
    file: `${GATE}gate-workspace.ts`,
    names: ['readRawFile', 'unsealWorkspace'],
    importers: [
      // These edit and merge files, and a mask must never be committed.
      'agents/develop/developer/workbench.ts',
      WORKING_COPY,
      'agents/develop/developer/pull/merge-files.ts',
      'agents/proof/checkout.ts',
      // These parse or compare files: for test commands, code style, syntax errors and the targets of links.
      'agents/develop/developer/context.ts',
      'agents/develop/developer/doubts/doubted-files.ts',
      'agents/runs/handlers/verify-run.ts',
      'agents/repository/briefing/rule-paths.ts',
    ],
  },
  {
    file: WORKING_COPY,
    names: ['WorkingCopy'],
    // These apply edits. A model reads the copy through `viewWorkingCopy`.
    importers: ['agents/develop/developer/tools/', 'agents/proof/judge.ts', 'agents/proof/prove.ts'],
  },
];

const GITHUB_CODES = Object.keys(ERRORS).filter((code) => code.startsWith('github-'));

export const LAYER_RULES: LayerRules = {
  layers: ['lib/', 'protocols/', 'roles/', 'agents/', 'operator/', 'daemon/'],
  rooms: [
    { path: 'lib/', imports: [OWN] },
    { path: 'protocols/', imports: [OWN] },
    { path: 'roles/ports/', imports: [OWN, 'protocols/'] },
    { path: 'roles/policy/orgs/', imports: RULES_AND_PORTS },
    { path: 'roles/background/', imports: RULES_AND_PORTS },
    { path: 'roles/text/', imports: [OWN, 'protocols/'] },
    { path: 'roles/policy/', imports: [OWN, 'protocols/', 'roles/text/'] },
    { path: 'roles/replica/', imports: [OWN, ...RULES_AND_PORTS] },
    { path: 'roles/*/', imports: [OWN, ...RULES_AND_PORTS, 'roles/replica/'] },
    ...AGENT_ORDER.map((path, index) => ({ path, imports: [...MESH, ...AGENT_ORDER.slice(0, index + 1)] })),
    // These join the capabilities. Any other directory needs a place in `CAPABILITIES`.
    ...['agents/handlers.ts', 'agents/set-handlers.ts', 'agents/skips-service.ts', 'agents/try/'].map((path) => ({
      path,
      imports: [...MESH, 'agents/'],
    })),
    { path: 'operator/', imports: [OWN, ...RULES_AND_PORTS, 'roles/replica/', 'agents/'] },
    { path: 'daemon/node/config/', imports: [OWN, 'protocols/', 'package.json'] },
    { path: 'daemon/node/', ...COMPOSITION },
    { path: 'daemon/commands/offline/', ...COMPOSITION, imports: [...COMPOSITION.imports, 'package.json'] },
    { path: 'daemon/commands/review/', ...COMPOSITION, imports: [...COMPOSITION.imports, 'package.json'] },
    { path: 'daemon/commands/diagnose/', ...COMPOSITION },
    { path: 'daemon/commands/backtest/', ...COMPOSITION, imports: [...COMPOSITION.imports, 'package.json'] },
    // Custom templates are tried out before a node uses them, and Markdown generals are loaded with them.
    {
      path: 'daemon/adapters/templates/',
      imports: [
        ...ADAPTER,
        'daemon/node/config/definition-files.ts',
        'agents/runtime/eval/try-templates.ts',
        'agents/context/prompts/definitions.ts',
      ],
    },
    { path: 'daemon/commands/dev/', imports: DEV },
    { path: 'daemon/commands/cli/commands/node/run.ts', imports: [...STARTER, 'daemon/node/await-restore.ts'] },
    { path: 'daemon/commands/cli/commands/node/dev.ts', imports: STARTER },
    command('commands/maintenance/backup.ts', ['daemon/adapters/backup/']),
    // These commands work on the files of a stopped node.
    command('commands/maintenance/keygen.ts', ['daemon/adapters/mesh/identity.ts']),
    command('commands/org/', [
      'daemon/adapters/credentials/',
      'daemon/adapters/mesh/identity.ts',
      'daemon/node/capabilities.ts',
    ]),
    command('commands/maintenance/check.ts', ['daemon/commands/offline/check.ts', 'daemon/commands/offline/repair.ts']),
    command('commands/generals/audit-verify.ts', ['daemon/commands/offline/audit.ts']),
    command('commands/maintenance/restore.ts', ['daemon/commands/offline/restore.ts']),
    // These commands work on directories of generals, without a node.
    command('commands/generals/new.ts', ['daemon/adapters/templates/generals.ts']),
    command('commands/config/validate.ts', [
      'daemon/adapters/templates/generals.ts',
      'daemon/adapters/orgs/load-policy.ts',
      'daemon/node/forges/repository-patterns.ts',
      'daemon/node/models/model-concerns.ts',
    ]),
    command('commands/node/mcp.ts', ['daemon/adapters/mcp/']),
    command('commands/review/', ['daemon/commands/review/review.ts', 'daemon/commands/review/proof/check-tests.ts']),
    command('commands/diagnose/', [
      'daemon/commands/diagnose/diagnose.ts',
      'daemon/commands/diagnose/agent-text.ts',
      'daemon/adapters/mcp/diagnose-tool.ts',
      'agents/cluster/leads/lead.ts',
    ]),
    command('commands/backtest/', ['daemon/commands/backtest/backtest.ts']),
    command('commands/init/', [
      'roles/ports/',
      'daemon/commands/offline/setup.ts',
      'daemon/adapters/chat/slack/app-manifest.ts',
      'daemon/adapters/credentials/',
      'daemon/adapters/forges/github/setup/',
      'daemon/adapters/forges/github/addresses.ts',
    ]),
    command('commands/policy/', [
      'daemon/adapters/orgs/',
      'daemon/node/forges/repository-patterns.ts',
      'operator/names/',
    ]),
    command('commands/generals/eval.ts', ['daemon/commands/offline/evaluate.ts']),
    command('commands/backup-keys.ts', ['daemon/adapters/backup/']),
    // reviewdog posts their texts as comments.
    command('views/reports/', ['agents/context/markdown/outgoing.ts']),
    { path: 'daemon/commands/cli/', imports: COMMAND },
    { path: 'daemon/main.ts', imports: COMMAND },
    { path: 'daemon/adapters/runtime/runtime.ts', imports: [...ADAPTER, 'daemon/adapters/runtime/clock.ts'] },
    {
      path: 'daemon/adapters/runtime/metrics.ts',
      imports: [...ADAPTER, 'daemon/adapters/runtime/clock.ts', 'daemon/adapters/runtime/event-loop-lag.ts'],
    },
    // Both run commands in bubblewrap.
    { path: 'daemon/adapters/sandbox/launcher/', imports: [...ADAPTER, 'daemon/adapters/sandbox/shared/'] },
    { path: 'daemon/adapters/git/retrieval/', imports: ADAPTER },
    { path: 'daemon/adapters/git/', imports: GIT },
    {
      path: 'daemon/adapters/sandbox/workspace/',
      imports: [...GIT, FILTER, 'daemon/adapters/git/', 'daemon/adapters/sandbox/shared/'],
    },
    { path: 'daemon/adapters/kube/', imports: [...ADAPTER, 'daemon/adapters/sandbox/shared/pods.ts', GARBAGE] },
    // Shared by the forge adapters.
    {
      path: 'daemon/adapters/forges/shared/',
      imports: [...ADAPTER, CUT, 'roles/text/ci-log.ts', 'roles/policy/text-hash.ts', 'roles/policy/trust.ts'],
    },
    {
      path: 'daemon/adapters/forges/github/',
      imports: [...ADAPTER, 'daemon/adapters/forges/shared/', DIFFS, 'roles/policy/failure.ts', GARBAGE],
    },
    {
      path: 'daemon/adapters/forges/gitea/',
      imports: [...ADAPTER, 'daemon/adapters/forges/shared/', DIFFS, 'roles/policy/failure.ts'],
    },
    // These send texts out of the node that no role sees, so they share the roles' filter for secrets.
    {
      path: 'daemon/adapters/runtime/log.ts',
      imports: [...ADAPTER, FILTER, 'daemon/adapters/runtime/log-line.ts'].filter((path) => path !== OWN),
    },
    { path: 'daemon/web/http/', imports: [...ADAPTER, FILTER, GARBAGE] },
    { path: 'daemon/adapters/store/', imports: [...ADAPTER, GARBAGE] },
    // What makes a credential valid is a pure decision.
    { path: 'daemon/adapters/credentials/', imports: [...ADAPTER, 'roles/policy/credential.ts'] },
    { path: 'daemon/adapters/orgs/', imports: [...ADAPTER, 'roles/policy/orgs/', FILTER] },
    { path: 'daemon/adapters/chat/*/', imports: [...ADAPTER, 'roles/text/markdown/notice-text.ts'] },
    ...['daemon/web/*/', 'daemon/adapters/forges/*/', 'daemon/adapters/sandbox/*/'].map((path) => ({
      path,
      imports: ADAPTER,
    })),
    { path: 'daemon/adapters/*/', imports: ADAPTER },
    { path: 'bench/', imports: [OWN, 'protocols/', 'roles/', 'agents/', 'operator/', 'daemon/', 'scripts/', 'test/'] },
    { path: 'scripts/', imports: [OWN, 'protocols/', 'roles/', 'agents/', 'operator/', 'daemon/', 'package.json'] },
  ],
  common: ['lib/'],
  restricted: PAST_THE_GATE,
  pure: ['lib/', 'protocols/', 'roles/', 'agents/', 'operator/'],
  pureBuiltins: ['node:buffer', 'node:crypto', 'node:string_decoder'],
  homes: {
    '@a2a-js/sdk': ['daemon/adapters/endpoints/', 'daemon/web/http/'],
    '@discordjs/rest': ['daemon/adapters/chat/discord/'],
    '@exodus/bytes': ['protocols/settings/text.ts'],
    '@fastify/*': ['daemon/web/http/'],
    '@libp2p/*': ['daemon/adapters/mesh/'],
    '@modelcontextprotocol/*': ['daemon/adapters/mcp/'],
    '@multiformats/*': ['daemon/adapters/mesh/'],
    '@octokit/*': ['daemon/adapters/forges/github/'],
    '@opentelemetry/*': ['daemon/adapters/otlp/'],
    '@peculiar/x509': ['daemon/adapters/network/x509.ts'],
    '@rgrove/parse-xml': ['lib/xml.ts'],
    '@slack/web-api': ['daemon/adapters/chat/slack/'],
    '@vscode/tree-sitter-wasm': ['daemon/adapters/git/retrieval/'],
    'age-encryption': ['daemon/adapters/backup/'],
    cockatiel: ['daemon/adapters/forges/github/'],
    'crc-32': ['daemon/adapters/store/'],
    croner: ['protocols/settings/cron.ts'],
    cronstrue: ['daemon/web/dashboard/'],
    'eventsource-parser': ['daemon/commands/cli/client/', 'lib/event-parser.ts'],
    fastify: ['daemon/web/http/'],
    'fastify-type-provider-zod': ['daemon/web/http/'],
    handlebars: ['daemon/adapters/templates/'],
    ini: ['daemon/adapters/sandbox/workspace/registries/'],
    jose: ['daemon/adapters/credentials/'],
    level: ['daemon/adapters/store/'],
    libp2p: ['daemon/adapters/mesh/'],
    'lru-cache': ['daemon/', 'agents/context/gate/', 'agents/repository/briefing/', 'agents/repository/diff/'],
    'markdown-it': ['roles/text/'],
    'node-diff3': ['daemon/commands/cli/'],
    openai: ['daemon/adapters/model/'],
    parse5: ['roles/text/markdown/'],
    pino: ['daemon/adapters/runtime/log.ts'],
    re2js: ['protocols/settings/matchers.ts'],
    'reflect-metadata': ['daemon/adapters/network/x509.ts'],
    marked: ['daemon/web/dashboard/'],
    preact: ['daemon/web/dashboard/'],
    '@preact/*': ['daemon/web/dashboard/'],
    '@prometheus-io/client': ['daemon/adapters/runtime/metrics.ts'],
    semver: ['daemon/adapters/sandbox/workspace/packages/javascript/'],
    'smol-toml': ['daemon/adapters/sandbox/workspace/', 'lib/toml.ts'],
    snappyjs: ['daemon/adapters/store/'],
    socks: ['daemon/adapters/kube/connection/'],
    'string-width': ['daemon/commands/cli/'],
    ulid: ['daemon/adapters/runtime/runtime.ts'],
    'web-tree-sitter': ['daemon/adapters/git/retrieval/'],
    'wrap-ansi': ['daemon/commands/cli/'],
    ws: ['daemon/web/http/', 'daemon/adapters/kube/exec.ts', 'daemon/adapters/chat/slack/socket.ts'],
    yaml: [
      'protocols/settings/',
      'daemon/commands/cli/',
      'daemon/node/config/joined.ts',
      'daemon/adapters/kube/kubeconfigs/',
      'daemon/adapters/orgs/',
      'lib/yaml.ts',
    ],
    yargs: ['daemon/commands/cli/'],
    zod: ['protocols/', 'roles/', 'agents/', 'operator/', 'daemon/'],
  },
  // Custom modules of generals, and the bundle.
  computed: ['daemon/adapters/templates/custom-module.ts', 'scripts/mindmesh.ts', 'scripts/build/bundle/loader.ts'],
  anyPackage: ['bench/', 'scripts/'],
  acyclic: [
    'roles/general/',
    'roles/replica/',
    'agents/context/',
    'agents/repository/',
    'agents/runtime/',
    'agents/develop/',
    'agents/runs/',
  ],
  forgeWords: {
    // Event types, id prefixes, URLs and error codes. In a regular expression the dot is escaped.
    pattern: new RegExp([/\bcom\\*\.github|\bgithub(:|\\*\.com)/.source, ...GITHUB_CODES].join('|')),
    under: ['roles/', 'agents/', 'operator/'],
    // Lock files name GitHub as a source of packages, whichever forge hosts the repository.
    except: ['roles/aggregator/github/', 'roles/policy/forges/', 'roles/text/diff/package-addresses.ts'],
  },
};
