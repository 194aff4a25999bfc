import { GENERALS } from '../../../../protocols/generals.ts';
import type { Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';

export interface NewGeneralView {
  readonly name: string;
  /** Directory of all custom generals. */
  readonly dir: string;
  readonly files: readonly string[];
  /** Absent for an override of a built-in general. */
  readonly specialisation?: string;
}

/** `-o name` prints the files that were written. */
export const newGeneralRendering: Rendering<NewGeneralView> = {
  names: ({ files }) => files,
  table: ({ name, dir, files, specialisation }) =>
    [
      ...files.map((file) => `wrote ${sanitize(file)}`),
      '',
      'Add to mindmesh.yaml of the nodes that run the general:',
      `  node: { generalsDir: ${sanitize(dir)} }`,
      // A built-in general is offered by default.
      ...(specialisation === undefined
        ? []
        : [
            '  generals:   # replaces the default list, so the built-in generals are listed too',
            `    - { name: ${sanitize(name)}, specialisations: [${sanitize(specialisation)}] }`,
            ...GENERALS.map((general) => `    - ${general.name}`),
            '',
            'Add to mindmesh.yaml of the orchestrators:',
            `  routes: [{ match: { kind: pr_created }, generals: [${sanitize(name)}] }]`,
          ]),
      '',
    ].join('\n'),
};
