import { spawn } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { MeshError } from '#protocols/errors.ts';
import { gitTimeoutError } from '#roles/policy/failure.ts';
import type { GitLogin } from '#roles/ports/forge/platform.ts';
import { buildProxyVariables, writeCaBundle } from '../network/child-variables.ts';
import { CERTIFICATE_FIX, DIRECT_FIX, suggestProxyFix } from '../network/connection-fix.ts';
import { resolveProxy } from '../network/process-wide.ts';
import { getProcessNetwork, hideProxySecrets } from '../network/settings.ts';

export interface GitOptions {
  /** An empty home directory, so that no user configuration applies. */
  readonly home: string;
  /** The repository's git directory; its files are in `workTree`. */
  readonly gitDir: string;
  readonly workTree: string;
  /** `http` only for a forge on this machine, in tests. */
  readonly protocol: 'https' | 'http';
  /** Variables of every call. */
  readonly env?: Readonly<Record<string, string>>;
}

export interface GitCall {
  readonly input?: string | Buffer;
  /** Passed in the environment of this one process, never in its arguments or on the disk. */
  readonly credential?: GitCredential;
  readonly env?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
}

/** Credentials for URLs that start with `url`. */
export interface GitCredential extends GitLogin {
  readonly url: string;
}

/** Prevents repository, system or user settings from changing what git does, runs or contacts. */
const HARDENED_CONFIG = [
  'core.hooksPath=/dev/null',
  'core.fsmonitor=false',
  'core.attributesFile=/dev/null',
  'core.autocrlf=false',
  // Writes a link as a file that contains its target, so that no link is ever created on this disk.
  'core.symlinks=false',
  'core.protectHFS=true',
  'core.protectNTFS=true',
  'protocol.allow=never',
  'submodule.recurse=false',
  'fetch.recurseSubmodules=false',
  // The header with the credential must not reach any other server.
  'http.followRedirects=false',
  'credential.helper=',
  'gc.auto=0',
  'maintenance.auto=false',
  'advice.detachedHead=false',
];
/** Maximum output: the list of 20 000 files takes 2 MiB. */
const MAX_OUTPUT_BYTES = 64 * 2 ** 20;
const MAX_PROBLEM_CHARS = 300;
/** Git itself waits forever for a server that has stopped responding. Some callers allow less. */
export const GIT_TIME_MS = 30 * 60_000;

export const REMOTE_COMMANDS = ['fetch', 'push', 'ls-remote', 'clone'];
/** What git prints, in the C locale, when it cannot reach a server. */
const UNREACHABLE_MESSAGE = /unable to access '[^']*': (?!The requested URL returned error: (?!407))/;
const UNKNOWN_AUTHORITY = /certificate verif|certificate problem|certificate signer not trusted|issuer certificate/i;
/** What git prints if the server does not know a token: it hides the repository, or asks for a login. */
const UNKNOWN_TOKEN = /repository .*not found|authentication failed|could not read username/i;
/** GitHub's git servers learn of a new token some seconds after its API has issued it. */
const NEW_TOKEN_MS = { lag: 20_000, retry: 1_000 } as const;

/** Runs git without a shell, with the proxy and CAs of this process. */
export class Git {
  readonly #options: GitOptions;

  constructor(options: GitOptions) {
    this.#options = options;
  }

  /** Returns git for another repository, with the same options. */
  at(location: Pick<GitOptions, 'gitDir' | 'workTree'>): Git {
    return new Git({ ...this.#options, ...location });
  }

  /** @throws MeshError `git-failed` */
  async run(args: readonly [what: string, ...string[]], call: GitCall = {}): Promise<string> {
    const { code, stdout, problem } = await this.attempt(args, call);
    if (code === 0) return stdout;
    throw new MeshError('git-failed', { what: args[0], problem });
  }

  /**
   * Returns the exit code instead of throwing for a command that fails.
   * @throws MeshError `git-failed` if git cannot be started or is interrupted
   */
  async attempt(args: readonly [what: string, ...string[]], call: GitCall = {}) {
    const server = findRemoteUrl(args, call);
    const proxy = server && (await resolveProxy(server));
    const network = server && {
      ...buildProxyVariables({ 'http:': proxy, 'https:': proxy }, []),
      ...(await writeCaBundle(this.#options.home)),
    };
    const env = { ...network, ...call.env };
    const { code, output, stderr, isCut } = await this.#spawnUntilTokenIsKnown(args, { ...call, env });
    if (isCut)
      throw new MeshError(
        'git-failed',
        { what: args[0], problem: 'the output is too large' },
        { fix: 'The repository or the change is too large for this command. Split the change, or make it manually.' },
      );
    const isUnreached = server !== undefined && UNREACHABLE_MESSAGE.test(stderr);
    const problem = `${summarizeStderr(stderr, code, call)}${isUnreached ? `; ${suggestFix(stderr, server, proxy)}` : ''}`;
    return { code, stdout: String(output), problem, isUnreached };
  }

  /**
   * Returns the first `maxBytes` of a local command's output, and kills the command if it prints more.
   * @throws MeshError `git-failed` if git cannot be started or is interrupted
   */
  async read(args: readonly [what: string, ...string[]], maxBytes: number, call: GitCall = {}) {
    const { code, output, stderr, isCut } = await this.#spawn(args, call, maxBytes);
    return { code, output: output.subarray(0, maxBytes), isCut, problem: summarizeStderr(stderr, code, call) };
  }

  async #spawnUntilTokenIsKnown(args: readonly [string, ...string[]], call: GitCall): Promise<GitResult> {
    const knownAt = (call.credential?.issuedAt ?? 0) + NEW_TOKEN_MS.lag;
    for (; ; await delay(NEW_TOKEN_MS.retry)) {
      const result = await this.#spawn(args, call, MAX_OUTPUT_BYTES);
      if (result.code === 0 || Date.now() >= knownAt || !UNKNOWN_TOKEN.test(result.stderr)) return result;
    }
  }

  #spawn([what, ...rest]: readonly [string, ...string[]], call: GitCall, maxBytes: number): Promise<GitResult> {
    const settings = [...HARDENED_CONFIG, `protocol.${this.#options.protocol}.allow=always`].flatMap((each) => [
      '-c',
      each,
    ]);
    const { promise, resolve, reject } = Promise.withResolvers<GitResult>();
    const fail = (problem: string) => reject(new MeshError('git-failed', { what, problem }));
    // In its own process group, so that the processes git starts to fetch and push end with it.
    const child = spawn('git', [...settings, what, ...rest], {
      env: this.#buildEnv(call),
      cwd: this.#options.workTree,
      detached: true,
    });
    const kill = () => child.pid !== undefined && killGroup(child.pid);
    const deadline = setTimeout(() => {
      kill();
      if (REMOTE_COMMANDS.includes(what)) reject(gitTimeoutError(what, GIT_TIME_MS));
      else fail(`it did not finish within ${GIT_TIME_MS / 1_000} s`);
    }, GIT_TIME_MS);
    const output = { stdout: [] as Buffer[], stderr: [] as Buffer[], bytes: 0 };
    for (const name of ['stdout', 'stderr'] as const) {
      child[name].on('data', (chunk: Buffer) => {
        output[name].push(chunk);
        output.bytes += chunk.length;
        if (output.bytes > maxBytes) kill();
      });
    }
    child.stdin.on('error', () => {});
    child.stdin.end(call.input ?? '');
    call.signal?.addEventListener('abort', kill, { once: true });
    if (call.signal?.aborted === true) kill();
    child.on('error', (error) => fail(error.message));
    child.on('close', (code) => {
      clearTimeout(deadline);
      call.signal?.removeEventListener('abort', kill);
      if (call.signal?.aborted === true) fail('the command was cancelled');
      else
        resolve({
          code: code ?? -1,
          output: Buffer.concat(output.stdout),
          isCut: output.bytes > maxBytes,
          stderr: String(Buffer.concat(output.stderr)),
        });
    });
    return promise;
  }

  #buildEnv({ credential, env }: GitCall): Record<string, string> {
    const { home, gitDir, workTree } = this.#options;
    return {
      PATH: process.env.PATH ?? '/usr/bin:/bin',
      HOME: home,
      XDG_CONFIG_HOME: home,
      LC_ALL: 'C',
      TZ: 'UTC',
      GIT_CONFIG_NOSYSTEM: '1',
      GIT_CONFIG_GLOBAL: '/dev/null',
      GIT_ATTR_NOSYSTEM: '1',
      GIT_TERMINAL_PROMPT: '0',
      GIT_ASKPASS: '/bin/false',
      GIT_OPTIONAL_LOCKS: '0',
      GIT_LITERAL_PATHSPECS: '1',
      GIT_DIR: gitDir,
      GIT_WORK_TREE: workTree,
      ...(credential !== undefined && buildAuthEnv(credential)),
      ...this.#options.env,
      ...env,
    };
  }
}

interface GitResult {
  readonly code: number;
  readonly output: Buffer;
  readonly isCut: boolean;
  readonly stderr: string;
}

/** https://git-scm.com/docs/git-config#ENVIRONMENT */
function buildAuthEnv({ url, username, password }: GitCredential): Record<string, string> {
  const basic = Buffer.from(`${username}:${password}`).toString('base64');
  return {
    GIT_CONFIG_COUNT: '1',
    GIT_CONFIG_KEY_0: `http.${url}.extraHeader`,
    GIT_CONFIG_VALUE_0: `Authorization: Basic ${basic}`,
  };
}

/** Undefined for a command that stays on this machine. */
function findRemoteUrl([what, ...rest]: readonly string[], { credential }: GitCall): URL | undefined {
  const named = REMOTE_COMMANDS.includes(what ?? '') ? rest.find((each) => /^https?:\/\//.test(each)) : undefined;
  return URL.parse(named ?? credential?.url ?? '') ?? undefined;
}

function suggestFix(stderr: string, server: URL, proxy: URL | undefined): string {
  if (UNKNOWN_AUTHORITY.test(stderr)) return CERTIFICATE_FIX;
  return proxy === undefined ? DIRECT_FIX : suggestProxyFix(stderr, server, proxy);
}

function summarizeStderr(stderr: string, code: number, { credential }: GitCall): string {
  const redacted = credential === undefined ? stderr : stderr.replaceAll(credential.password, '…');
  const lines = hideProxySecrets(redacted, getProcessNetwork())
    .split('\n')
    .filter((line) => line.trim() !== '' && !line.startsWith('hint:'));
  return lines.slice(-3).join(' ').slice(0, MAX_PROBLEM_CHARS) || `exit code ${code}`;
}

function killGroup(pid: number): void {
  try {
    process.kill(-pid, 'SIGKILL');
  } catch (error) {
    // The group has already ended.
    if (!(error instanceof Error && 'code' in error && error.code === 'ESRCH')) throw error;
  }
}
