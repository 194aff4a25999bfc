import type { Command } from './command.ts';
import { AGENTS_COMMANDS } from './commands/generals/commands.ts';
import { NODE_COMMANDS } from './commands/node/commands.ts';
import { ORG_COMMANDS } from './commands/org/commands.ts';
import { PEOPLE_COMMANDS } from './commands/people/commands.ts';
import { TOKEN_COMMANDS } from './commands/people/token-commands.ts';
import { POLICY_COMMANDS } from './commands/policy/commands.ts';
import { RUNS_COMMANDS } from './commands/runs/commands.ts';
import { UPKEEP_COMMANDS } from './commands/upkeep/commands.ts';
import { WORK_COMMANDS } from './commands/work/commands.ts';

/** Every command. Its code is loaded when it is called, so that `status` never loads libp2p. */
export const COMMANDS: readonly Command[] = [
  ...NODE_COMMANDS,
  ...WORK_COMMANDS,
  ...RUNS_COMMANDS,
  ...PEOPLE_COMMANDS,
  ...POLICY_COMMANDS,
  ...AGENTS_COMMANDS,
  ...ORG_COMMANDS,
  ...TOKEN_COMMANDS,
  ...UPKEEP_COMMANDS,
];
