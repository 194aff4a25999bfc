import { clean } from '../output/clean.ts';
import type { Rendering } from '../output/rendering.ts';
import { plural } from '../output/words.ts';

/** The result of checking a whole store. */
export interface CheckView {
  readonly dataDir: string;
  readonly logs: number;
  readonly records: number;
  readonly heads: number;
  readonly problems: readonly { readonly log: string; readonly problem: string }[];
  /** Logs with records that the tables do not cover yet. */
  readonly behind: readonly string[];
  /** Number of records that the tables were rebuilt from. */
  readonly rebuilt?: number;
}

export const checkRendering: Rendering<CheckView> = {
  names: ({ problems }) => problems.map(({ log }) => log),
  table: ({ dataDir, logs, records, heads, problems, behind, rebuilt }, { paint }) => {
    const verdict = problems.length === 0 ? paint.green('sound') : paint.red(plural(problems.length, 'damaged log'));
    const lines = [
      ...(rebuilt === undefined ? [] : [`every table rebuilt from ${plural(rebuilt, 'record')}`]),
      `${clean(dataDir)}: ${plural(logs, 'log')}, ${plural(records, 'record')}, ${plural(heads, 'signed head')}: ${verdict}`,
      ...problems.map(({ log, problem }) => `${paint.red('error')} ${clean(log)}: ${clean(problem)}`),
      ...(problems.length === 0
        ? []
        : [
            '  fix: move the store away and start the node, which fetches the logs of its org from its peers. Records that only this node had stay in the moved store.',
          ]),
      ...(behind.length === 0
        ? []
        : [`The tables do not cover ${plural(behind.length, 'log')} to the end yet: the next start catches up.`]),
    ];
    return lines.map((line) => `${line}\n`).join('');
  },
};
