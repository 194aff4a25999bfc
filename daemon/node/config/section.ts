import type * as z from 'zod';

/** The environment and working directory that the process was started with. */
export interface ProcessContext {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Absolute; relative paths in flags and variables start here. */
  readonly cwd: string;
}

/** Converts the text of a variable or flag into the value that the file would have; the schema then checks it. */
export type ParseText = (text: string, context: ProcessContext) => unknown;

/** An environment variable. Each is listed; there is no matching by prefix. */
export interface Variable {
  readonly name: string;
  /** Dotted key that it sets. If several variables set one key, the first that is set wins. */
  readonly key: string;
  readonly parse: ParseText;
  /** Notes beyond the description of the key. */
  readonly help?: string;
  /** Another variable without which this one has no effect. */
  readonly requires?: string;
  /** Belongs to Anthropic's SDKs: it is read only for that provider, and never overrides the file. */
  readonly isAnthropic?: true;
}

/** An option of the command line. */
export interface Flag {
  readonly name: string;
  readonly key: string;
  readonly parse: ParseText;
  /** Placeholder in the help. */
  readonly value: string;
  readonly help: string;
  /** Can be given several times; `parse` gets each value, and the key gets the list. */
  readonly many?: true;
}

/** A part of the configuration: a key of the file, its schema, and the flags and variables that set its keys. */
export interface Section {
  readonly name: string;
  /** One paragraph for docs/configuration.md. */
  readonly about: string;
  readonly schema: z.ZodType;
  readonly variables: readonly Variable[];
  readonly flags: readonly Flag[];
}
