import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cached } from '../../shared/cached.ts';
import { runProgram } from '../../shared/run-program.ts';

interface AgentSet {
  /** Prefix of the cache directory. */
  readonly kind: string;
  /**
   * Installed separately, not as dependencies: they take half a gigabyte each, and Claude Code is not free software.
   */
  readonly packages: Readonly<Record<string, string>>;
  /** Scripts that install the binary for this platform. No other install scripts run. */
  readonly setups: readonly string[];
}

/** Agents in the image of a job. */
const AGENTS: AgentSet = {
  kind: 'agents',
  packages: {
    '@anthropic-ai/claude-code': '2.1.361',
    '@earendil-works/pi-coding-agent': '1.12.0',
    // Started by the tool set `advanced`.
    '@modelcontextprotocol/server-filesystem': '2026.8.31',
  },
  setups: ['@anthropic-ai/claude-code/install.cjs'],
};
/** Agents that people put into custom images. */
const OTHER_AGENTS: AgentSet = {
  kind: 'other-agents',
  packages: { '@openai/codex': '0.182.0', 'opencode-ai': '1.19.6', '@qwen-code/qwen-code': '0.35.1' },
  setups: ['opencode-ai/postinstall.mjs'],
};

/** The manual also supports pi under its former package name. */
const FORMER_PI: AgentSet = { kind: 'former-pi', packages: { '@mariozechner/pi-coding-agent': '0.73.1' }, setups: [] };

/** Timeout for an unresponsive registry. */
const INSTALL_TIMEOUT_MS = 1_800_000;

/**
 * Installs the published coding agents into a cache directory outside the tree, once per machine.
 * @returns the directory; the programs are in its node_modules/.bin
 */
export function installAgents(): Promise<string> {
  return install(AGENTS);
}

/** Like `installAgents`, for codex, opencode and qwen. */
export function installOtherAgents(): Promise<string> {
  return install(OTHER_AGENTS);
}

/** Like `installAgents`, for pi's former package, whose binary has the same name as the current one. */
export function installFormerPi(): Promise<string> {
  return install(FORMER_PI);
}

function install({ kind, packages, setups }: AgentSet): Promise<string> {
  return cached(kind, [JSON.stringify(packages), process.platform, process.arch], (folder) => {
    writeFileSync(join(folder, 'package.json'), JSON.stringify({ private: true, dependencies: packages }));
    const quietFlags = ['--no-audit', '--no-fund', '--no-package-lock'];
    runProgram('npm', ['install', '--ignore-scripts', ...quietFlags], { cwd: folder, timeout: INSTALL_TIMEOUT_MS });
    for (const setup of setups) runProgram(process.execPath, [join(folder, 'node_modules', setup)]);
  });
}
