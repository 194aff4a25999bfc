import type { DefinedCommand } from '#protocols/work/triggers.ts';
import {
  type CommandName,
  type CommandPlace,
  formatUsage,
  getCommandRow,
  worksIn,
} from '#roles/policy/command-table.ts';

/** The commands that one person may use, and where their comment is. */
export interface UsableCommands {
  readonly place: CommandPlace;
  readonly names: readonly CommandName[];
  readonly defined?: readonly DefinedCommand[];
}

/** Returns the answer to `/mindmesh help`. */
export function formatHelp(usable: UsableCommands): string {
  const rows = listForms(usable).map(({ usage, effect }) => `| \`/mindmesh ${usage}\` | ${effect} |`);
  const intro = `Write a command on a line of its own, in a new comment on this ${usable.place}.`;
  return [intro, '', '| Command | Effect |', '|---|---|', ...rows].join('\n');
}

/** Returns the same commands on one line. */
export function formatCommandList(usable: UsableCommands): string {
  return listForms(usable)
    .map(({ usage }) => `\`${usage}\``)
    .join(', ');
}

function listForms({ place, names, defined = [] }: UsableCommands) {
  const builtIn = names
    .filter((name) => worksIn(place, getCommandRow(name)))
    .flatMap((name) =>
      getCommandRow(name)
        .forms.filter((form) => worksIn(place, form))
        .map((form) => ({ usage: formatUsage(name, form), effect: form.effect })),
    );
  return [...builtIn, ...defined.map(({ name, title }) => ({ usage: `${name} [TEXT]`, effect: `Runs “${title}”` }))];
}
