import type { Change, ChangedFile } from '#protocols/api/definitions.ts';
import type { DefinitionFile, Definitions } from '#protocols/definitions/definitions.ts';
import { compareText } from '#protocols/ids.ts';

/** Returns the files that differ, by name. */
export function compareFiles(before: readonly DefinitionFile[], after: readonly DefinitionFile[]): ChangedFile[] {
  const index = (files: readonly DefinitionFile[]) => new Map(files.map(({ name, text }) => [name, text]));
  return compareMaps(index(before), index(after));
}

/** Returns the generals, routes, pauses and defaults that differ. A change of comments or layout is none. */
export function compareDefinitions(before: Definitions | undefined, after: Definitions): Change[] {
  const compare = (kind: Change['kind'], list: (definitions: Definitions) => (readonly [string, unknown])[]) => {
    const index = (definitions?: Definitions) =>
      new Map(definitions && list(definitions).map(([name, value]) => [name, JSON.stringify(value)]));
    return compareMaps(index(before), index(after)).map((each) => ({ kind, name: each.name, change: toVerb(each) }));
  };
  return [
    ...compare('general', ({ generals }) => generals.map((each) => [each.manifest.name, each])),
    ...compare('instructions', ({ extensions }) => extensions.map((each) => [each.general, each.instructions])),
    ...compare('route', ({ routes }) => routes.map((each, i) => [each.name ?? `number ${i + 1}`, each])),
    ...compare('pause', ({ paused = [] }) => paused.map((each) => [each === '**' ? '*' : each, true])),
    ...compare('default', ({ reviews = {} }) => Object.entries(reviews).map(([key, each]) => [`reviews.${key}`, each])),
  ];
}

export function toVerb({ before, after }: ChangedFile): Change['change'] {
  if (before === undefined) return 'added';
  return after === undefined ? 'removed' : 'changed';
}

function compareMaps(before: ReadonlyMap<string, string>, after: ReadonlyMap<string, string>): ChangedFile[] {
  return [...new Set([...before.keys(), ...after.keys()])]
    .sort(compareText)
    .map((name) => ({ name, before: before.get(name), after: after.get(name) }))
    .filter((each) => each.before !== each.after);
}
