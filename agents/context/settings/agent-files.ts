/** Files that apply to their directory and everything below it. */
export const AGENT_FILES = ['AGENTS.md', 'CLAUDE.md'];
export const COPILOT_FILE = '.github/copilot-instructions.md';
/** The files at the root that coding agents read. */
export const ROOT_AGENT_FILES: readonly string[] = [...AGENT_FILES, COPILOT_FILE];
