import { enableYielding } from '#lib/turns.ts';
import { runCli } from './commands/cli/cli.ts';
import { EXIT } from './commands/cli/exit-codes.ts';
import { processTerminal } from './commands/cli/terminal.ts';

enableYielding({ monotonic: () => performance.now(), soon: (run) => void setImmediate(run) });
// Applies if the process exits before the command has finished.
process.exitCode = EXIT.failed;
void runCli(process.argv.slice(2), processTerminal()).then((code) => {
  process.exitCode = code;
});
