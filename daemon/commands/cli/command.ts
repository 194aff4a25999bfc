import type { Args } from './args.ts';
import type { Terminal } from './terminal.ts';

/** Runs a command and resolves with the exit code. Throws MeshError. */
export type CommandHandler = (args: Args, terminal: Terminal) => Promise<number>;

export interface Option {
  readonly name: string;
  /** One letter. */
  readonly short?: string;
  readonly type: 'text' | 'number' | 'switch' | 'list';
  readonly help: string;
  /** Placeholder of the value in the help. */
  readonly value?: string;
  readonly choices?: readonly string[];
  /** The command that lists valid values. */
  readonly listedBy?: string;
  /** The default as the help shows it; the command itself applies it. */
  readonly fallback?: string;
}

export interface Operand {
  readonly name: string;
  readonly help: string;
  readonly required?: true;
  /** Takes all remaining words; only for the last operand. */
  readonly many?: true;
  readonly choices?: readonly string[];
}

/** The headings of `mindmesh --help`, in their order. */
export const FEATURED_HEADINGS = { start: 'Get started', mesh: 'Run a mesh', work: 'Follow the work' } as const;

/** One row of the command table. If it is no `Command`, it only has subcommands, like `config`. */
export interface CommandGroup {
  /** The words that call the command: `status`, or `config view`. */
  readonly name: string;
  /** One line that starts with a verb. */
  readonly summary: string;
  /** Where `mindmesh --help` lists the command. Absent: only `mindmesh --help --all` lists it. */
  readonly featured?: keyof typeof FEATURED_HEADINGS;
}

/** Enough for help and completion without loading the command's code. */
export interface Command extends CommandGroup {
  /** Details, shown below the summary. */
  readonly about?: string;
  readonly operands?: readonly Operand[];
  readonly options?: readonly Option[];
  /** Also takes the flags of the configuration. */
  readonly takesConfig?: true;
  /** Prints a list, so `NAME ls` and `NAME list` are aliases. Not needed if its name ends in one of them. */
  readonly isList?: true;
  /** The command that lists valid operands: an error for an unknown one refers to it. */
  readonly listedBy?: string;
  readonly examples?: readonly (readonly [line: string, what: string])[];
  load(): Promise<{ readonly run: CommandHandler }>;
}

export type CommandTable = readonly (Command | CommandGroup)[];

/** One section of `mindmesh --help --all`. */
export interface HelpTopic {
  readonly title: string;
  readonly table: CommandTable;
}
