import type { Command, HelpTopic } from './command.ts';
import { ASK_COMMANDS } from './commands/ask/commands.ts';
import { BACKTEST_COMMANDS } from './commands/backtest/commands.ts';
import { DEFINITION_COMMANDS } from './commands/definitions/commands.ts';
import { DIAGNOSE_COMMANDS } from './commands/diagnose/commands.ts';
import { AGENTS_COMMANDS, AUDIT_COMMANDS } from './commands/generals/commands.ts';
import { INIT_COMMANDS } from './commands/init/commands.ts';
import { MAINTENANCE_COMMANDS, STORE_COMMANDS } from './commands/maintenance/commands.ts';
import { NODE_COMMANDS } from './commands/node/commands.ts';
import { ORG_COMMANDS, PARTNER_COMMANDS } from './commands/org/commands.ts';
import { PEOPLE_COMMANDS, SESSION_COMMANDS } from './commands/people/commands.ts';
import { REVIEW_COMMANDS } from './commands/review/commands.ts';
import { RUNS_COMMANDS } from './commands/runs/commands.ts';
import { EVENT_COMMANDS, TASK_COMMANDS } from './commands/work/commands.ts';

export const TOPICS: readonly HelpTopic[] = [
  { title: 'Nodes', table: NODE_COMMANDS },
  { title: 'Events', table: EVENT_COMMANDS },
  { title: 'Tasks', table: [...TASK_COMMANDS, ...SESSION_COMMANDS] },
  {
    title: 'Generals',
    table: [
      ...REVIEW_COMMANDS,
      ...BACKTEST_COMMANDS,
      ...DIAGNOSE_COMMANDS,
      ...ASK_COMMANDS,
      ...AGENTS_COMMANDS,
      ...DEFINITION_COMMANDS,
    ],
  },
  { title: 'Runs of coding agents', table: RUNS_COMMANDS },
  { title: 'Supervision and access', table: PEOPLE_COMMANDS },
  { title: 'Audit', table: AUDIT_COMMANDS },
  { title: 'Organisation', table: ORG_COMMANDS },
  { title: 'Partners', table: PARTNER_COMMANDS },
  { title: 'Store and backups', table: STORE_COMMANDS },
  { title: 'Setup', table: [...INIT_COMMANDS, ...MAINTENANCE_COMMANDS] },
];

/** Every command. Its code is loaded when it is called, so that `status` never loads libp2p. */
export const COMMANDS: readonly Command[] = TOPICS.flatMap(({ table }) => table.filter((row) => 'load' in row));
