import { CAPABILITIES } from '../../daemon/node/agents.ts';
import { ERRORS } from '../../protocols/errors.ts';

/** Which files may import which. A file belongs to the first room that matches, so more specific rooms come first. */
export interface Room {
  /** Prefix of a path; `*` stands for one name. */
  readonly path: string;
  /** Prefixes of the paths that the room's files may import; `OWN` is the room itself, with `*` filled in. */
  readonly imports: readonly string[];
  /** Exceptions from `imports`, other than from `OWN`. */
  readonly except?: readonly string[];
  /** Pure rooms access time, chance and the outside world through roles/ports/, and may import only `PURE_BUILTINS`. */
  readonly pure: boolean;
}

export interface LayerRules {
  readonly rooms: readonly Room[];
  /** Prefixes of the paths that every room may import. */
  readonly common: readonly string[];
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
const AGENT_ORDER = ['context', 'repository', 'runtime', ...CAPABILITIES.map(({ name }) => name)].map(
  (name) => `agents/${name}/`,
);
const ADAPTER = [OWN, 'protocols/', 'roles/ports/', 'daemon/config/', 'daemon/network/', 'package.json'];
const FILTER = 'roles/text/secrets/redact.ts';
const DIFFS = 'roles/text/diff/';
/** Where Markdown may be truncated so that its code stays code. */
const CUT = 'roles/text/markdown/clip-markdown.ts';
const COMPOSITION = {
  imports: ['protocols/', 'roles/', 'agents/', 'operator/', 'daemon/'],
  except: ['daemon/cli/', 'daemon/dev/', 'daemon/main.ts'],
  pure: false,
};
const COMMAND = ['daemon/cli/', 'protocols/', 'daemon/config/', 'daemon/network/', 'package.json'];
/** Commands that start nodes: one in this process (`run`), or several in processes of their own (`dev`). */
const STARTER = [...COMMAND, 'daemon/node/node.ts', 'daemon/node/lifecycle.ts', 'daemon/dev/'];
/** Composes processes, not parts: starts nodes and talks to them like the command line does. */
const DEV = [
  OWN,
  'protocols/',
  'daemon/config/',
  'daemon/node/lifecycle.ts',
  'daemon/cli/client/client.ts',
  'daemon/cli/client/dev-pointer.ts',
  'daemon/mesh/identity.ts',
  'daemon/sample/sample-change.ts',
  // Keys and credentials of two organisations.
  'daemon/credentials/',
];

const GITHUB_CODES = Object.keys(ERRORS).filter((code) => code.startsWith('github-'));

export const LAYER_RULES: LayerRules = {
  rooms: [
    { path: 'lib/', imports: [OWN], pure: true },
    { path: 'protocols/', imports: [OWN], pure: true },
    { path: 'roles/ports/', imports: [OWN, 'protocols/'], pure: true },
    { path: 'roles/policy/orgs/', imports: RULES_AND_PORTS, pure: true },
    { path: 'roles/background/', imports: RULES_AND_PORTS, pure: true },
    { path: 'roles/text/', imports: [OWN, 'protocols/'], pure: true },
    { path: 'roles/policy/', imports: [OWN, 'protocols/', 'roles/text/'], pure: true },
    { path: 'roles/replica/', imports: [OWN, ...RULES_AND_PORTS], pure: true },
    { path: 'roles/*/', imports: [OWN, ...RULES_AND_PORTS, 'roles/replica/'], pure: true },
    ...AGENT_ORDER.map((path, index) => ({
      path,
      imports: [...MESH, ...AGENT_ORDER.slice(0, index + 1)],
      pure: true,
    })),
    // These join the capabilities. Any other directory needs a place in `CAPABILITIES`.
    ...['agents/handlers.ts', 'agents/set-handlers.ts', 'agents/try/'].map((path) => ({
      path,
      imports: [...MESH, 'agents/'],
      pure: true,
    })),
    { path: 'operator/', imports: [OWN, ...RULES_AND_PORTS, 'roles/replica/', 'agents/'], pure: true },
    { path: 'daemon/config/', imports: [OWN, 'protocols/', 'package.json'], pure: false },
    { path: 'daemon/node/', ...COMPOSITION },
    { path: 'daemon/offline/', ...COMPOSITION, imports: [...COMPOSITION.imports, 'package.json'] },
    { path: 'daemon/review/', ...COMPOSITION, imports: [...COMPOSITION.imports, 'package.json'] },
    { path: 'daemon/backtest/', ...COMPOSITION, imports: [...COMPOSITION.imports, 'package.json'] },
    // Custom templates are tried out before a node uses them, and Markdown generals are loaded with them.
    {
      path: 'daemon/templates/',
      imports: [
        ...ADAPTER,
        'daemon/config/definition-files.ts',
        'agents/runtime/eval/try-templates.ts',
        'agents/context/prompts/definitions.ts',
      ],
      pure: false,
    },
    { path: 'daemon/dev/', imports: DEV, pure: false },
    { path: 'daemon/cli/commands/node/run.ts', imports: STARTER, pure: false },
    { path: 'daemon/cli/commands/node/dev.ts', imports: STARTER, pure: false },
    { path: 'daemon/cli/commands/maintenance/backup.ts', imports: [...COMMAND, 'daemon/backup/'], pure: false },
    // These commands work on the files of a stopped node.
    {
      path: 'daemon/cli/commands/maintenance/keygen.ts',
      imports: [...COMMAND, 'daemon/mesh/identity.ts'],
      pure: false,
    },
    {
      path: 'daemon/cli/commands/org/',
      imports: [...COMMAND, 'daemon/credentials/', 'daemon/mesh/identity.ts', 'daemon/node/capabilities.ts'],
      pure: false,
    },
    {
      path: 'daemon/cli/commands/maintenance/check.ts',
      imports: [...COMMAND, 'daemon/offline/check.ts', 'daemon/offline/repair.ts'],
      pure: false,
    },
    {
      path: 'daemon/cli/commands/generals/audit-verify.ts',
      imports: [...COMMAND, 'daemon/offline/audit.ts'],
      pure: false,
    },
    {
      path: 'daemon/cli/commands/maintenance/restore.ts',
      imports: [...COMMAND, 'daemon/offline/restore.ts'],
      pure: false,
    },
    // These commands work on directories of generals, without a node.
    { path: 'daemon/cli/commands/generals/new.ts', imports: [...COMMAND, 'daemon/templates/generals.ts'], pure: false },
    {
      path: 'daemon/cli/commands/config/validate.ts',
      imports: [
        ...COMMAND,
        'daemon/templates/generals.ts',
        'daemon/orgs/load-policy.ts',
        'daemon/node/models/model-concerns.ts',
      ],
      pure: false,
    },
    { path: 'daemon/cli/commands/node/mcp.ts', imports: [...COMMAND, 'daemon/mcp/'], pure: false },
    {
      path: 'daemon/cli/commands/review/',
      imports: [
        ...COMMAND,
        'daemon/review/review.ts',
        'daemon/review/proof/check-tests.ts',
        'daemon/review/checkout/checkout.ts',
      ],
      pure: false,
    },
    { path: 'daemon/cli/commands/backtest/', imports: [...COMMAND, 'daemon/backtest/backtest.ts'], pure: false },
    {
      path: 'daemon/cli/commands/init/',
      imports: [
        ...COMMAND,
        'roles/ports/',
        'daemon/offline/setup.ts',
        'daemon/github/setup/',
        'daemon/github/addresses.ts',
      ],
      pure: false,
    },
    { path: 'daemon/cli/commands/policy/', imports: [...COMMAND, 'daemon/orgs/'], pure: false },
    { path: 'daemon/cli/commands/generals/eval.ts', imports: [...COMMAND, 'daemon/offline/evaluate.ts'], pure: false },
    { path: 'daemon/cli/commands/backup-keys.ts', imports: [...COMMAND, 'daemon/backup/'], pure: false },
    // reviewdog posts their texts as comments.
    { path: 'daemon/cli/views/reports/', imports: [...COMMAND, 'agents/context/markdown/outgoing.ts'], pure: false },
    { path: 'daemon/cli/', imports: COMMAND, pure: false },
    { path: 'daemon/main.ts', imports: COMMAND, pure: false },
    { path: 'daemon/runtime.ts', imports: [...ADAPTER, 'daemon/clock.ts'], pure: false },
    { path: 'daemon/metrics.ts', imports: [...ADAPTER, 'daemon/clock.ts', 'daemon/event-loop-lag.ts'], pure: false },
    // Both run commands in bubblewrap.
    { path: 'daemon/launcher/', imports: [...ADAPTER, 'daemon/sandbox/'], pure: false },
    {
      path: 'daemon/workspace/',
      imports: [...ADAPTER, 'daemon/sandbox/', DIFFS, 'roles/policy/failure.ts'],
      pure: false,
    },
    // It runs a model's patterns with a time limit.
    { path: 'daemon/kube/', imports: [...ADAPTER, 'daemon/search-lines.ts', 'daemon/sandbox/pods.ts'], pure: false },
    // Shared by the forge adapters.
    {
      path: 'daemon/forge/',
      imports: [...ADAPTER, CUT, 'roles/text/ci-log.ts', 'roles/policy/text-hash.ts'],
      pure: false,
    },
    { path: 'daemon/github/', imports: [...ADAPTER, 'daemon/forge/', DIFFS, 'roles/policy/failure.ts'], pure: false },
    { path: 'daemon/gitea/', imports: [...ADAPTER, 'daemon/forge/', DIFFS, 'roles/policy/failure.ts'], pure: false },
    // These send texts out of the node that no role sees, so they share the roles' filter for secrets.
    {
      path: 'daemon/log.ts',
      imports: [...ADAPTER, FILTER, 'daemon/log-line.ts'].filter((path) => path !== OWN),
      pure: false,
    },
    { path: 'daemon/http/', imports: [...ADAPTER, FILTER], pure: false },
    // What makes a credential valid is a pure decision.
    { path: 'daemon/credentials/', imports: [...ADAPTER, 'roles/policy/credential.ts'], pure: false },
    { path: 'daemon/orgs/', imports: [...ADAPTER, 'roles/policy/orgs/', FILTER], pure: false },
    { path: 'daemon/*/', imports: ADAPTER, pure: false },
    { path: 'daemon/', imports: ADAPTER.filter((path) => path !== OWN), pure: false },
    {
      path: 'bench/',
      imports: [OWN, 'protocols/', 'roles/', 'agents/', 'operator/', 'daemon/', 'scripts/', 'test/'],
      pure: false,
    },
    {
      path: 'scripts/',
      imports: [OWN, 'protocols/', 'roles/', 'agents/', 'operator/', 'daemon/', 'package.json'],
      pure: false,
    },
  ],
  common: ['lib/'],
  pureBuiltins: ['node:buffer', 'node:crypto'],
  homes: {
    '@discordjs/rest': ['daemon/discord/'],
    '@fastify/*': ['daemon/http/'],
    '@kubernetes/*': ['daemon/kube/'],
    '@libp2p/*': ['daemon/mesh/'],
    '@modelcontextprotocol/*': ['daemon/mcp/'],
    '@multiformats/*': ['daemon/mesh/'],
    '@octokit/*': ['daemon/github/'],
    '@opentelemetry/*': ['daemon/otlp/'],
    '@peculiar/x509': ['daemon/workspace/'],
    '@rgrove/parse-xml': ['lib/xml.ts'],
    '@slack/web-api': ['daemon/slack/'],
    '@vscode/tree-sitter-wasm': ['daemon/retrieval/'],
    'age-encryption': ['daemon/backup/'],
    cockatiel: ['daemon/github/'],
    'crc-32': ['daemon/store/'],
    croner: ['protocols/settings/cron.ts'],
    'eventsource-parser': ['daemon/', 'roles/models/'],
    fastify: ['daemon/http/'],
    'fastify-type-provider-zod': ['daemon/http/'],
    handlebars: ['daemon/templates/'],
    ini: ['daemon/workspace/registries/'],
    jose: ['daemon/credentials/'],
    level: ['daemon/store/'],
    libp2p: ['daemon/mesh/'],
    'lru-cache': ['daemon/', 'agents/repository/diff/'],
    'markdown-it': ['roles/text/'],
    minisearch: ['daemon/retrieval/'],
    'node-diff3': ['daemon/cli/'],
    openai: ['daemon/model/'],
    parse5: ['roles/text/markdown/'],
    pino: ['daemon/log.ts'],
    re2js: ['protocols/settings/matchers.ts'],
    marked: ['daemon/dashboard/'],
    preact: ['daemon/dashboard/'],
    '@preact/*': ['daemon/dashboard/'],
    '@prometheus-io/client': ['daemon/metrics.ts'],
    selfsigned: ['daemon/http/'],
    semver: ['daemon/workspace/packages/javascript/'],
    'smol-toml': ['daemon/workspace/', 'lib/toml.ts'],
    snappyjs: ['daemon/store/'],
    'string-width': ['daemon/cli/'],
    ulid: ['daemon/runtime.ts'],
    'web-tree-sitter': ['daemon/retrieval/'],
    'wrap-ansi': ['daemon/cli/'],
    ws: ['daemon/http/', 'daemon/kube/exec.ts'],
    yaml: ['protocols/settings/', 'daemon/cli/', 'daemon/config/joined.ts', 'daemon/orgs/', 'daemon/workspace/'],
    yargs: ['daemon/cli/'],
    zod: ['protocols/', 'roles/', 'agents/', 'operator/', 'daemon/'],
  },
  // Custom modules of generals, and the bundle.
  computed: ['daemon/templates/custom-module.ts', 'scripts/mindmesh.ts', 'scripts/bundle/loader.ts'],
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
    except: ['roles/aggregator/github/', 'roles/policy/forges/'],
  },
};
