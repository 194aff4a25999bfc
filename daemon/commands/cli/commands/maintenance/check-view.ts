import { plural } from '#lib/plural.ts';
import type { Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';

/** The result of checking a whole store. */
export interface StoreCheckView {
  readonly dataDir: string;
  readonly logs: number;
  readonly records: number;
  readonly heads: number;
  readonly problems: readonly { readonly log: string; readonly problem: string; readonly isFile?: boolean }[];
  /** Logs with records that the tables do not cover yet. */
  readonly behind: readonly string[];
  /** Number of records that the tables were rebuilt from. */
  readonly rebuilt?: number;
  /** False if there was nothing to repair. */
  readonly repaired?: false | { readonly movedTo: string; readonly leftOut: number };
}

export const checkRendering: Rendering<StoreCheckView> = {
  names: ({ problems }) => problems.map(({ log }) => log),
  table: ({ dataDir, logs, records, heads, problems, behind, rebuilt, repaired }, { paint }) => {
    const verdict = problems.length === 0 ? paint.green('intact') : paint.red(summarizeProblems(problems));
    const lines = [
      ...(rebuilt === undefined ? [] : [`rebuilt all tables from ${plural(rebuilt, 'record')}`]),
      `${sanitize(dataDir)}: ${plural(logs, 'log')}, ${plural(records, 'record')}, ${plural(heads, 'signature')}: ${verdict}`,
      ...problems.map(({ log, problem }) => `${paint.red('error')} ${sanitize(log)}: ${sanitize(problem)}`),
      ...(problems.length === 0
        ? []
        : [
            '  fix: run `mindmesh check --repair`, which keeps the intact records. Or move the store aside and start the node, which then fetches the logs from its peers.',
          ]),
      ...(behind.length === 0
        ? []
        : [`The tables are behind ${plural(behind.length, 'log')}, and will catch up at the next start.`]),
      ...(repaired === undefined ? [] : repairLines(repaired)),
    ];
    return lines.map((line) => `${line}\n`).join('');
  },
};

function summarizeProblems(problems: StoreCheckView['problems']): string {
  const files = problems.filter(({ isFile }) => isFile).length;
  const logs = problems.length - files;
  return [logs > 0 && plural(logs, 'damaged log'), files > 0 && plural(files, 'damaged file')]
    .filter(Boolean)
    .join(', ');
}

function repairLines(repaired: NonNullable<StoreCheckView['repaired']>): readonly string[] {
  if (repaired === false) return ['Nothing to repair: the store is unchanged.'];
  const after =
    repaired.leftOut === 0 ? '' : `, and ${plural(repaired.leftOut, 'record')} that followed them in their logs`;
  return [
    `Repaired the store. Omitted any records in damaged or missing files${after}.`,
    'Start the node to fetch them from its peers. Records that no peer has can only be restored from a backup.',
    `The damaged store is in ${sanitize(repaired.movedTo)}. Delete it when the node works again.`,
  ];
}
