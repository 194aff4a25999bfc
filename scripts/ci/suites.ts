import type { Tool } from './tools.ts';

export interface Suite {
  readonly about: string;
  /** Whether .ci/run runs it. .ci/full runs all others. */
  readonly isGate?: boolean;
  /** Path prefixes below test/. A file belongs to the suite with the longest match, so every file is in a suite. */
  readonly tests?: readonly string[];
  /** Calls of `npm run`, for a suite without test files. */
  readonly scripts?: readonly string[];
  readonly tools?: readonly Tool[];
  /** Variables for the test runner, as `NAME=VALUE`. */
  readonly env?: readonly string[];
}

const CLUSTER: readonly Tool[] = ['ip', 'openssl'];
const PYTHON: readonly Tool[] = [
  'python3',
  '/usr/bin/pytest-3',
  '/usr/lib/python3/dist-packages/pip',
  '/usr/share/doc/python3-venv',
];

const inHost = (...names: readonly string[]) => names.map((name) => `host/${name}`);

const TABLE = {
  test: {
    about: 'npm test: the fast tests, and one review on a real mesh',
    isGate: true,
    tests: ['', 'e2e/one-review.'],
  },
  integration: {
    about: 'real processes and long simulations that need only npm packages and git',
    isGate: true,
    tests: ['e2e/', 'journeys/'],
  },
  journeys: {
    about: 'journeys on Gitea, the sandbox and Chromium; an upgrade',
    isGate: true,
    tests: inHost(
      'journeys/',
      'checkpoints/upgrade.',
      'ripgrep.',
      'sandbox',
      'dashboard.',
      'developer-hostile.',
      'workspace.',
      'workflows.',
    ),
    tools: ['bwrap', 'chromium', 'curl', 'openssl', '/etc/protocols'],
  },
  'cluster-journey': {
    about: 'Helm installs on one real Kubernetes cluster, and on two',
    isGate: true,
    tests: ['cluster/journeys/', 'cluster/rendering.', 'cluster/chart/'],
    tools: [...CLUSTER, 'curl'],
  },
  slow: {
    about: 'tests that need only npm packages, but wait for real timers, or vary what the gate tests',
    tests: [],
  },
  host: {
    about:
      'small and frozen disks, proxies, shells, browsers, Prometheus, Alertmanager, the OpenTelemetry Collector, mcp-grafana',
    tests: ['host/'],
    tools: [
      ...(['bwrap', 'cc', 'chromium', 'fish', 'go', 'ip', 'mkfs.ext4', 'openssl', 'python3', 'zsh'] as const),
      ...(['prometheus', 'prometheus-alertmanager', '/usr/lib/python3/dist-packages/pip'] as const),
    ],
  },
  gitea: {
    about: 'the forge contract, webhooks, polling, init and automations on Gitea',
    tests: ['host/gitea/'],
    tools: ['bwrap', 'chromium'],
  },
  developer: {
    about: 'the developer in its sandbox, with real package managers',
    tests: inHost('developer', 'fix-command', 'issue-', 'workspace-'),
    tools: ['bwrap', 'cargo', 'cc', 'go', 'javac', 'mvn', ...PYTHON],
  },
  agents: {
    about: 'runs of coding agents, and llama.cpp',
    tests: inHost('run-', 'runs', 'launcher', 'default-model', 'overloaded-model', 'llama-server'),
    tools: ['bwrap', 'make', 'ssh', '/usr/sbin/sshd', '/usr/share/keyrings/debian-archive-keyring.gpg'],
  },
  services: {
    about: 'generals that are services: the Python SDK of A2A, Pydantic AI, and a linter on Gitea',
    tests: ['host/services/'],
    tools: ['python3', '/usr/share/doc/python3-venv'],
  },
  packages: {
    about: 'packages, images and compose; the README and the server manual as typed',
    tests: inHost('packages', 'images', 'dockerfile', 'compose', 'readme', 'running'),
    tools: [
      'buildah',
      'bwrap',
      'caddy',
      'ip',
      'mmdebstrap',
      'openssl',
      'python3',
      'skopeo',
      'systemd-nspawn',
      '/usr/share/keyrings/debian-archive-keyring.gpg',
      '/usr/lib/python3/dist-packages/pip',
    ],
    // Each unpacks and builds hundreds of megabytes on all processors.
    env: ['TEST_CONCURRENCY=1'],
  },
  newcomer: {
    about: 'npm start and npm test for another user, path, locale and date, and on a busy machine',
    tests: ['host/newcomer.'],
    tools: ['cc', 'faketime', '/usr/share/i18n/locales'],
    // One of its tests is a whole run of `npm test`.
    env: ['TEST_SILENCE_MS=1800000'],
  },
  recipes: {
    about: 'the Action, the GitLab jobs and the hook, on act, gitlab-ci-local and pre-commit',
    tests: ['host/review-in-ci/'],
    tools: ['bwrap', 'curl', 'go', 'python3', 'rsync', '/usr/lib/python3/dist-packages/pip'],
  },
  releases: {
    about: 'each release in a mesh with this version, and upgrades from it',
    tests: inHost('upgrade', 'checkpoints/downgrade.', 'two-builds', 'asking', 'load-balancer'),
    tools: ['bwrap', 'chromium', 'mkfs.ext4', 'prometheus-alertmanager'],
  },
  year: { about: 'a mesh that nobody attends for a year; real processes at later dates', tests: ['year/'] },
  bench: {
    about: 'short runs of the benchmarks',
    tests: inHost('bench', 'retrieval-bench'),
    tools: ['nats-server', 'redis-server'],
  },
  cluster: {
    about: 'Jobs, Pods, policies, the editor and incidents on Kubernetes',
    tests: ['cluster/'],
    tools: [...CLUSTER, 'chromium', 'make', 'prometheus', 'prometheus-alertmanager', 'ssh', '/usr/sbin/sshd'],
  },
  installers: { about: 'the Helm chart and the bootstrap script', tests: ['cluster/installs/'], tools: CLUSTER },
  'two-clusters': {
    about: 'a second cluster that joins the first, by the manual',
    tests: ['cluster/clusters/'],
    tools: [...CLUSTER, 'skopeo'],
  },
  outages: { about: 'a cluster that loses its API server or its power', tests: ['cluster/outages/'], tools: CLUSTER },
  tailnet: {
    about: 'Headscale, Tailscale and the Talos patches',
    tests: ['tailnet/'],
    tools: ['ip', 'openssl'],
    // The deadline of discovery includes the start of five nodes, which needs all processors.
    env: ['TEST_CONCURRENCY=1'],
  },
  torture: {
    about: 'real daemons that are killed',
    scripts: ['torture -- ingest', 'torture -- sessions', 'torture'],
    tools: ['cc'],
  },
  simulator: {
    about: 'fixed seeds, new seeds and planted bugs',
    scripts: [
      'sim -- --seeds 20 --new 40',
      'sim -- --teeth',
      'sim -- --stalls --seeds 30',
      'sim -- --stalls --teeth',
      'sim -- --orgs 2 --seeds 1000',
      'sim -- --reviews --seeds 40',
      'sim -- --growth --seeds 100',
      'sim -- --growth --teeth',
      'sim -- --definitions --seeds 60',
      'sim -- --definitions --teeth',
      'sim -- --alerts --seeds 60',
    ],
  },
  fuzz: {
    about: 'malformed messages, records and policies; new seeds for generated cases',
    scripts: ['fuzz -- --count 100000', 'test:seeds'],
  },
} as const satisfies Record<string, Suite>;

export type SuiteName = keyof typeof TABLE;

export const SUITES: Readonly<Record<SuiteName, Suite>> = TABLE;
export const SUITE_NAMES = Object.keys(SUITES) as readonly SuiteName[];
export const FULL_SUITES = SUITE_NAMES.filter((name) => !SUITES[name].isGate);

const NAMED_IN_FILES = ['integration', 'slow'] as const;

export function isSuite(name: string): name is SuiteName {
  return Object.hasOwn(SUITES, name);
}

/** @param file relative to the repository */
export function suiteOf(file: string): SuiteName {
  // So that a slow file can stay beside the fast tests of its topic.
  const named = NAMED_IN_FILES.find((name) => file.endsWith(`.${name}.test.ts`));
  if (named !== undefined) return named;
  const matches = SUITE_NAMES.flatMap((name) =>
    (SUITES[name].tests ?? []).filter((start) => file.startsWith(`test/${start}`)).map((start) => ({ name, start })),
  );
  return matches.reduce((best, each) => (each.start.length > best.start.length ? each : best)).name;
}

/** @param files all test files of the repository */
export function filesOf(name: SuiteName, files: readonly string[]): string[] {
  return files.filter((file) => suiteOf(file) === name);
}

/** @param files all test files of the repository */
export function commandsOf(name: SuiteName, files: readonly string[]): string[][] {
  const { scripts, env = [] } = SUITES[name];
  if (scripts !== undefined) return scripts.map((script) => ['npm', 'run', '--silent', ...script.split(' ')]);
  const script = usesCluster(name) ? 'test:cluster' : 'test';
  return [['env', ...env, 'npm', 'run', '--silent', script, '--', ...filesOf(name, files)]];
}

export function usesCluster(name: SuiteName): boolean {
  return SUITES[name].tests?.some((start) => start.startsWith('cluster/')) ?? false;
}

/** For installing packages, and for mounts and network namespaces. */
export function needsRoot(name: SuiteName): boolean {
  return SUITES[name].tools !== undefined;
}
