import { runCli } from './cli/cli.ts';
import { EXIT } from './cli/exit-codes.ts';
import { processTerminal } from './cli/terminal.ts';

// Stays if the command never ends.
process.exitCode = EXIT.failed;
void runCli(process.argv.slice(2), processTerminal()).then((code) => {
  process.exitCode = code;
});
