import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cached } from '../cached.ts';
import { runProgram } from '../run-program.ts';

interface AgentSet {
  /** Prefix of the cache folder. */
  readonly kind: string;
  /**
   * Installed separately, not as dependencies: they take half a gigabyte each, and Claude Code is not free software.
   */
  readonly packages: Readonly<Record<string, string>>;
  /** Scripts that put the program for this machine in place. No other install scripts of the packages run. */
  readonly setups: readonly string[];
}

/** Agents in the image of a job. */
const AGENTS: AgentSet = {
  kind: 'agents',
  packages: {
    '@anthropic-ai/claude-code': '2.1.329',
    '@earendil-works/pi-coding-agent': '1.10.0',
    // Started by the tool set `advanced`.
    '@modelcontextprotocol/server-filesystem': '2026.8.31',
  },
  setups: ['@anthropic-ai/claude-code/install.cjs'],
};
/** Agents that people put into custom images. */
const OTHER_AGENTS: AgentSet = {
  kind: 'other-agents',
  packages: { '@openai/codex': '0.177.3', 'opencode-ai': '1.19.5', '@qwen-code/qwen-code': '0.24.4' },
  setups: ['opencode-ai/postinstall.mjs'],
};

/** pi under its former name, as in images of earlier releases. */
const FORMER_PI: AgentSet = { kind: 'former-pi', packages: { '@mariozechner/pi-coding-agent': '0.73.1' }, setups: [] };

/** Time limit for a registry that does not answer. */
const LONGEST_MS = 1_800_000;

/**
 * Installs the published coding agents into a cache folder outside the tree, once per machine.
 * @returns the folder; the programs are in its node_modules/.bin
 */
export function installAgents(): Promise<string> {
  return install(AGENTS);
}

/** Does the same for codex, opencode and qwen. */
export function installOtherAgents(): Promise<string> {
  return install(OTHER_AGENTS);
}

/** Does the same for the former pi, whose program has the name of today's. */
export function installFormerPi(): Promise<string> {
  return install(FORMER_PI);
}

function install({ kind, packages, setups }: AgentSet): Promise<string> {
  return cached(kind, [JSON.stringify(packages), process.platform, process.arch], (folder) => {
    writeFileSync(join(folder, 'package.json'), JSON.stringify({ private: true, dependencies: packages }));
    const quietly = ['--no-audit', '--no-fund', '--no-package-lock'];
    runProgram('npm', ['install', '--ignore-scripts', ...quietly], { cwd: folder, timeout: LONGEST_MS });
    for (const setup of setups) runProgram(process.execPath, [join(folder, 'node_modules', setup)]);
  });
}
