import { GENERALS } from '#protocols/generals.ts';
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

export interface NewFileView extends Omit<NewGeneralView, 'specialisation'> {
  /** Command lines. `apply` is absent for a file in `node.generalsDir`. */
  readonly next: { readonly try: string; readonly apply?: string };
}

export const newFileRendering: Rendering<NewFileView> = {
  names: ({ files }) => files,
  table: ({ files, next }) =>
    [
      ...files.map((file) => `wrote ${sanitize(file)}`),
      '',
      'Write your instructions into the file. Then try it on the change in a checkout:',
      `  ${sanitize(next.try)}`,
      ...(next.apply === undefined
        ? ['To run it, restart the nodes that have this directory as node.generalsDir.']
        : ['Give it to the whole mesh:', `  ${sanitize(next.apply)}`]),
      '',
    ].join('\n'),
};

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
      '# A general in one Markdown file needs none of this: mindmesh generals new NAME.md',
      '',
    ].join('\n'),
};
