// Generates docs/commands.md from the command tables in daemon/commands/cli.
import { renderCommands } from './render/commands.ts';
import { writeGenerated } from './render/write-generated.ts';

writeGenerated('docs/commands.md', renderCommands());
