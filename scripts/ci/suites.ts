import type { Tool } from './tools.ts';

export interface Suite {
  readonly about: string;
  /** Usual time on two idle cores, without installs. */
  readonly minutes: number;
  /** Whether nobody has measured `minutes` for the suite as it is. */
  readonly isEstimate?: boolean;
  /** Whether `.ci/full --release` runs it. */
  readonly isForRelease?: boolean;
  /** Files, and directories with a final `/`, whose change makes `.ci/full --since` run it. Its own tests need no entry. */
  readonly paths?: readonly string[];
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
const ARM64: readonly Tool[] = [
  'qemu-aarch64',
  'aarch64-linux-gnu-strip',
  '/usr/aarch64-linux-gnu/lib/libatomic.so.1',
  '/usr/aarch64-linux-gnu/lib/libstdc++.so.6',
];

const inHost = (...names: readonly string[]) => names.map((name) => `host/${name}`);

const TABLE = {
  test: {
    about: 'unit, contract, mesh and surface tests whose file takes under three seconds; one real review',
    minutes: 3,
    isGate: true,
    tests: ['', 'e2e/one-review.'],
  },
  integration: {
    about: 'real processes and simulated meshes that need only npm packages and git',
    minutes: 22,
    isEstimate: true,
    isGate: true,
    tests: ['e2e/', 'journeys/', 'sim/'],
  },
  journeys: {
    about: 'journeys on Gitea, the sandbox and Chromium; an upgrade',
    minutes: 4,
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
    about: 'Helm installs on one real Kubernetes cluster, and on two; an incident from the alert to the revert',
    minutes: 4,
    isGate: true,
    tests: ['cluster/journeys/', 'cluster/rendering.', 'cluster/chart/'],
    tools: [...CLUSTER, 'curl', 'prometheus', 'prometheus-alertmanager'],
  },
  slow: {
    about: 'tests that need only npm packages, but wait for real timers, or vary what the gate tests',
    minutes: 26,
    isForRelease: true,
    paths: [
      'operator/',
      'daemon/commands/',
      'roles/orchestrator/',
      'roles/border/',
      'agents/review/',
      'daemon/adapters/forges/github/',
      'daemon/adapters/mesh/',
      'daemon/adapters/credentials/',
      'docs/organisations.md',
    ],
    tests: [],
  },
  host: {
    about:
      'small and frozen disks, proxies, shells, browsers, Prometheus, Alertmanager, the OpenTelemetry Collector, mcp-grafana',
    minutes: 27,
    isForRelease: true,
    paths: [
      'daemon/adapters/store/',
      'daemon/adapters/network/',
      'daemon/web/dashboard/',
      'daemon/adapters/otlp/',
      'daemon/adapters/git/retrieval/',
      'daemon/commands/cli/',
      'deploy/grafana/',
      'docs/alerts.md',
      'docs/cluster-tools.md',
    ],
    tests: ['host/'],
    tools: [
      ...(['bwrap', 'cc', 'chromium', 'fish', 'go', 'ip', 'mkfs.ext4', 'openssl', 'python3', 'zsh'] as const),
      ...(['prometheus', 'prometheus-alertmanager', '/usr/lib/python3/dist-packages/pip'] as const),
    ],
  },
  gitea: {
    about: 'the forge contract, webhooks, polling, init, automations, partners and the commands of Slack on Gitea',
    minutes: 39,
    isForRelease: true,
    paths: [
      'agents/automate/',
      'daemon/adapters/forges/gitea/',
      'daemon/adapters/forges/shared/',
      'operator/incidents/',
      'roles/aggregator/',
    ],
    tests: ['host/gitea/'],
    tools: ['bwrap', 'chromium'],
  },
  developer: {
    about: 'the developer in its sandbox, with real package managers',
    minutes: 29,
    isForRelease: true,
    paths: ['daemon/adapters/sandbox/', 'daemon/adapters/git/', 'agents/develop/', 'agents/proof/'],
    tests: inHost('developer', 'fix-command', 'issue-', 'workspace-'),
    tools: ['bwrap', 'cargo', 'cc', 'go', 'javac', 'mvn', ...PYTHON],
  },
  agents: {
    about: 'runs of coding agents, and llama.cpp',
    minutes: 4,
    paths: [
      'agents/runs/controller/',
      'daemon/adapters/sandbox/launcher/',
      'daemon/adapters/sandbox/shared/',
      'daemon/adapters/model/',
      'templates/',
    ],
    tests: inHost('run-', 'runs', 'launcher', 'default-model', 'overloaded-model', 'llama-server'),
    tools: ['bwrap', 'make', 'ssh', '/usr/sbin/sshd', '/usr/share/keyrings/debian-archive-keyring.gpg'],
  },
  services: {
    about: 'generals that are services: the Python SDK of A2A, Google ADK, Pydantic AI, and a linter on Gitea',
    minutes: 3,
    isForRelease: true,
    paths: [
      'daemon/adapters/endpoints/',
      'agents/services/',
      'agents/review/default-workflow/service-step.ts',
      'examples/services/',
    ],
    tests: ['host/services/'],
    tools: ['python3', '/usr/share/doc/python3-venv'],
  },
  packages: {
    about: 'packages, images and compose; a node on emulated arm64; the README and the server manual as typed',
    minutes: 13,
    isForRelease: true,
    paths: [
      'Dockerfile',
      'scripts/build/packages/',
      'scripts/build/images/',
      'scripts/build/bundle/',
      'README.md',
      'docs/getting-started.md',
      'docs/running.md',
    ],
    tests: inHost('packages', 'images', 'dockerfile', 'compose', 'readme', 'running', 'arm64'),
    tools: [
      ...ARM64,
      'buildah',
      'bwrap',
      'caddy',
      'cc',
      'curl',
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
    minutes: 17,
    paths: ['scripts/', 'daemon/commands/dev/', 'package.json'],
    tests: ['host/newcomer.'],
    tools: ['cc', 'faketime', '/usr/share/i18n/locales'],
    // One of its tests is a whole run of `npm test`.
    env: ['TEST_SILENCE_MS=1800000'],
  },
  recipes: {
    about: 'the Action, the GitLab jobs and the hook, on act, gitlab-ci-local and pre-commit',
    minutes: 4,
    paths: [
      'action.yml',
      '.pre-commit-hooks.yaml',
      'scripts/launch/',
      'scripts/cache-action/',
      'scripts/build/bundle/',
      'daemon/commands/review/',
      'daemon/commands/cli/views/reports/',
      'docs/review-in-ci.md',
    ],
    tests: ['host/review-in-ci/'],
    tools: ['bwrap', 'curl', 'go', 'python3', 'rsync', '/usr/lib/python3/dist-packages/pip'],
  },
  releases: {
    about: 'mixed meshes and rolling upgrades with the previous release; work that each release began',
    minutes: 6,
    isForRelease: true,
    paths: [
      'protocols/',
      'daemon/adapters/store/',
      'daemon/adapters/mesh/',
      'roles/replica/',
      'roles/general/workflow/',
      'scripts/rigs/surface/',
    ],
    tests: inHost('upgrade', 'two-builds', 'asking', 'load-balancer'),
    tools: ['bwrap', 'chromium', 'prometheus-alertmanager'],
  },
  year: {
    about: 'a mesh that nobody attends for a year; real processes at later dates',
    minutes: 15,
    paths: [
      'daemon/adapters/credentials/',
      'operator/notices/health/',
      'operator/health/concerns/',
      'agents/review/reconcile/',
      'roles/replica/retention/',
    ],
    tests: ['year/'],
  },
  bench: {
    about: 'short runs of the benchmarks',
    minutes: 7,
    paths: ['bench/'],
    tests: inHost('bench', 'retrieval-bench'),
    tools: ['nats-server', 'redis-server'],
  },
  cluster: {
    about: 'Jobs, Pods, policies, the editor and incidents on Kubernetes',
    minutes: 21,
    paths: ['daemon/adapters/kube/', 'daemon/adapters/sandbox/workspace/', 'agents/runs/controller/', 'deploy/'],
    tests: ['cluster/'],
    tools: [...CLUSTER, 'chromium', 'make', 'prometheus', 'prometheus-alertmanager', 'ssh', '/usr/sbin/sshd'],
  },
  installers: {
    about: 'the Helm chart and the bootstrap script',
    minutes: 20,
    paths: ['scripts/build/packages/chart/', 'scripts/bootstrap/', 'scripts/generate/deploy/', 'docs/kubernetes.md'],
    tests: ['cluster/installs/'],
    tools: CLUSTER,
  },
  'two-clusters': {
    about: 'a second cluster that joins the first, by the manual',
    minutes: 14,
    paths: [
      'agents/investigate/',
      'daemon/adapters/credentials/',
      'daemon/adapters/mesh/',
      'scripts/build/packages/chart/',
      'scripts/bootstrap/',
      'docs/clusters.md',
      'docs/kubernetes.md',
      '.github/workflows/release.yml',
    ],
    tests: ['cluster/clusters/'],
    tools: [...CLUSTER, 'skopeo', 'prometheus', 'prometheus-alertmanager'],
  },
  outages: {
    about: 'a cluster that loses its API server or its power',
    minutes: 4,
    paths: ['daemon/adapters/kube/', 'daemon/adapters/store/'],
    tests: ['cluster/outages/'],
    tools: CLUSTER,
  },
  tailnet: {
    about: 'Headscale, Tailscale and the Talos patches',
    minutes: 9,
    paths: ['daemon/adapters/mesh/', 'deploy/headscale/', 'deploy/talos/', 'docs/tutorials/build-a-mesh.md'],
    tests: ['tailnet/'],
    tools: ['ip', 'openssl'],
    // The deadline of discovery includes the start of five nodes, which needs all processors.
    env: ['TEST_CONCURRENCY=1'],
  },
  torture: {
    about: 'real daemons that are killed',
    minutes: 6,
    isForRelease: true,
    paths: ['daemon/adapters/store/', 'roles/replica/', 'roles/general/', 'test/torture/'],
    scripts: ['torture -- ingest', 'torture -- sessions', 'torture'],
    tools: ['cc'],
  },
  simulator: {
    about: 'fixed seeds, new seeds and planted bugs',
    minutes: 35,
    isEstimate: true,
    isForRelease: true,
    paths: [
      'roles/',
      'agents/',
      'test/sim/whole/',
      'test/sim/orgs/',
      'test/sim/reconciliation/',
      'test/sim/growth/',
      'test/sim/definitions/',
      'test/sim/alerts/',
    ],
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
    minutes: 4,
    isForRelease: true,
    paths: ['protocols/', 'daemon/adapters/credentials/', 'test/fuzz/'],
    scripts: ['fuzz -- --count 100000', 'test:seeds'],
  },
} as const satisfies Record<string, Suite>;

export type SuiteName = keyof typeof TABLE;

export const SUITES: Readonly<Record<SuiteName, Suite>> = TABLE;
export const SUITE_NAMES = Object.keys(SUITES) as readonly SuiteName[];
export const FULL_SUITES = SUITE_NAMES.filter((name) => !SUITES[name].isGate);
export const RELEASE_SUITES = FULL_SUITES.filter((name) => SUITES[name].isForRelease);

const NAMED_IN_FILES = ['integration', 'slow'] as const;

/** Returns the usual time of the suites together, with `~` before it if any part is an estimate. */
export function formatMinutes(names: readonly SuiteName[]): string {
  const minutes = names.reduce((sum, name) => sum + SUITES[name].minutes, 0);
  return `${names.some((name) => SUITES[name].isEstimate) ? '~' : ''}${minutes} min`;
}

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
