import packageJson from '#package.json' with { type: 'json' };
import { COMPLETION_FLAG, getString } from './args.ts';
import { EXIT } from './exit-codes.ts';
import { KUBECTL_PLUGIN_FLAG, toDiagnoseArgs, toPluginHelp } from './kubectl-plugin.ts';
import { parse } from './parser/parser.ts';
import { reportError } from './report-error.ts';
import type { OutputStream, Terminal } from './terminal.ts';

/** Longer lines of help are hard to read. */
const MAX_HELP_WIDTH = 100;

/** Runs one command line; resolves with the exit code. */
export async function runCli(argv: readonly string[], terminal: Terminal): Promise<number> {
  let json = wantsJson(argv);
  let listedBy: string | undefined;
  try {
    if (argv[0] === COMPLETION_FLAG) {
      const { complete } = await import('./parser/completion.ts');
      terminal.stdout.write(await complete(argv.slice(1), (line) => captureOutput(line, terminal)));
      return EXIT.ok;
    }
    const width = Math.min(MAX_HELP_WIDTH, terminal.stdout.columns ?? MAX_HELP_WIDTH);
    const isPlugin = argv[0] === KUBECTL_PLUGIN_FLAG;
    const parsed = await parse(isPlugin ? toDiagnoseArgs(argv.slice(1)) : argv, {
      version: packageJson.version,
      width,
    });
    if ('text' in parsed) {
      terminal.stdout.write(isPlugin ? toPluginHelp(parsed.text) : parsed.text);
      return EXIT.ok;
    }
    json = getString(parsed.args, 'output') === 'json';
    listedBy = parsed.command.listedBy;
    const { run } = await parsed.command.load();
    return await run(parsed.args, terminal);
  } catch (error) {
    return reportError(error, { json, listedBy }, terminal);
  }
}

/** Runs a command line and returns its standard output. Errors are dropped: they would garble the shell's prompt. */
async function captureOutput(argv: readonly string[], terminal: Terminal): Promise<string> {
  const chunks: (string | Uint8Array)[] = [];
  const stdout: OutputStream = { isTTY: false, columns: undefined, write: (text) => chunks.push(text) };
  await runCli(argv, { ...terminal, stdout, stderr: { ...stdout, write: () => undefined } });
  return chunks.join('');
}

/** Finds `-o json` in arguments that could not be parsed. */
function wantsJson(argv: readonly string[]): boolean {
  return /(^| )(-o|--output)[ =]?json( |$)/.test(argv.join(' '));
}
