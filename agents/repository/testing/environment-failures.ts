/** Something that a test requires and the sandbox does not have. */
export interface EnvironmentFailure {
  readonly kind: 'network' | 'service' | 'git' | 'lfs' | 'disk' | 'program' | 'file';
  /** Whole sentences: the cause, and how to fix it. */
  readonly text: string;
}

interface Rule {
  readonly kind: EnvironmentFailure['kind'];
  /** A group captures the host, address, program or path. */
  readonly patterns: readonly RegExp[];
  describe(name: string | undefined): string;
}

/** How shells and `env` report a missing program. */
export const MISSING_PROGRAM: readonly RegExp[] = [
  /^(?:\/bin\/)?(?:ba|da)?sh: (?:line )?(?:\d+: )?(?:exec: )?([\w@./+-]+): (?:command )?not found$/,
  /^make(?:\[\d+\])?: ([\w@./+-]+): No such file or directory$/,
  /^(?:\/usr\/bin\/)?env: [‘'"]([\w@./+-]+)[’'"]: No such file or directory$/,
];

/** In the order of precedence: Go reports a failed lookup as a refused connection to the name server. */
const RULES: readonly Rule[] = [
  {
    kind: 'network',
    patterns: [
      /\bgetaddrinfo (?:ENOTFOUND|EAI_AGAIN) ([\w.-]+)/,
      /\bconnect ENETUNREACH ([\w.:-]+)/,
      /\bdial \w+: lookup ([\w.-]+)/,
      /\b(?:UnknownHostException|Could not resolve host): ([\w.-]+)/,
      /\bFailed to resolve '([\w.-]+)'/,
      /Temporary failure in name resolution|Name or service not known|failed to lookup address|[Nn]etwork is unreachable/,
    ],
    describe: (host = 'a host') =>
      `Tests have no network, and cannot reach ${host}. Download what they need with \`setup\` in \`.mindmesh.yaml\` if a registry has it, or exclude such tests with \`tests\`.`,
  },
  {
    kind: 'service',
    patterns: [
      /\bconnect ECONNREFUSED ([\w.:-]+)/,
      /\bdial tcp ([\w.:[\]-]+): connect: connection refused/,
      /: Connection refused\b|\] Connection refused\b|\bConnectionRefused(?:Error)?[:,]|\bcode: ['"](?:ECONNREFUSED|ConnectionRefused)['"]/,
    ],
    describe: (address = 'a service') =>
      `The connection to ${address} was refused. In \`.mindmesh.yaml\`, add the service to \`services\` (in Kubernetes), or start it in the \`tests\` command: processes of \`setup\` end before the tests start.`,
  },
  {
    kind: 'git',
    patterns: [
      /\bfatal: (?:not a git repository|No names found|bad revision|ambiguous argument)|InvalidGitRepositoryError/,
    ],
    describe: () =>
      'The tests require git history that the sandbox does not have. Exclude such tests with `tests` in `.mindmesh.yaml`.',
  },
  {
    kind: 'lfs',
    patterns: [/version https:\/\/git-lfs\.|"version ht"\.\.\./],
    describe: () =>
      'A file is a Git LFS pointer, without its content. Run `git lfs pull` in the checkout, or exclude such tests with `tests` in `.mindmesh.yaml`.',
  },
  {
    kind: 'disk',
    patterns: [/\bno space left on device\b/i],
    describe: () => 'The sandbox ran out of disk space. Raise `sandbox.disk`.',
  },
  {
    kind: 'program',
    patterns: [
      ...MISSING_PROGRAM,
      /\bspawn(?:Sync)? ([\w@./+-]+) ENOENT\b/,
      /\bexec: "([\w@./+-]+)": executable file not found/,
      /\bCannot run program "([\w@./+-]+)"/,
    ],
    describe: (name) =>
      `The program ${name} is missing. Install it with \`setup\` in \`.mindmesh.yaml\`, in the \`image\` (in Kubernetes), or below /usr (on a server).`,
  },
  {
    kind: 'file',
    patterns: [
      /\bENOENT: no such file or directory, \w+ '([^']+)'/,
      /\[Errno 2\] No such file or directory: '([^']+)'/,
      /\b(?:open|stat) (\S+): no such file or directory/,
      /\b(?:NoSuchFile|FileNotFound)Exception: (\S+)/,
      /\bCannot find module '([./][^']*)'/,
      /\bkind: NotFound, message: "No such file/,
    ],
    describe: (path = 'that a test reads') =>
      `The file ${path} is missing. The sandbox has no ignored or excluded files: create it with \`setup\` in \`.mindmesh.yaml\`, or check \`reviews.allowInTests\` and the submodules.`,
  },
];

const MAX_LINE_CHARS = 500;
const MAX_NAME_CHARS = 100;
/** Runners quote the source of a failed test, with line numbers or a marker. */
const QUOTED_SOURCE = /^(?:>? ?\d+ ?\||> )/;

/**
 * Finds a failure of the environment in the output of tests. The code under test can cause the same messages, so this
 * only explains a run that shows nothing else.
 * @param known output of a run whose failures do not count
 */
export function findEnvironmentFailure(output: string, known = ''): EnvironmentFailure | undefined {
  const [lines, knownLines] = [toLines(output), toLines(known)];
  for (const { kind, patterns, describe } of RULES) {
    for (const pattern of patterns) {
      const found = lines.filter((line) => pattern.test(line));
      if (found.length <= knownLines.filter((line) => pattern.test(line)).length) continue;
      const line = found.find((each) => !knownLines.includes(each)) ?? found[0] ?? '';
      return { kind, text: describe(pattern.exec(line)?.[1]?.slice(0, MAX_NAME_CHARS)) };
    }
  }
  return undefined;
}

function toLines(output: string): string[] {
  const lines = output.split('\n').map((line) => line.slice(0, MAX_LINE_CHARS).trim());
  return lines.filter((line) => !QUOTED_SOURCE.test(line));
}
