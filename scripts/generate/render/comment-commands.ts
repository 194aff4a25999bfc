import { renderTable } from '../../../daemon/node/config/markdown.ts';
import {
  COMMAND_NAMES,
  type CommandForm,
  type CommandName,
  type CommandRow,
  formatUsage,
  getCommandRow,
} from '../../../roles/policy/command-table.ts';

export function renderCommentCommands(): string {
  const rows = COMMAND_NAMES.flatMap((name) => getCommandRow(name).forms.map((form) => toCells(name, form)));
  return `# Comment commands

Write a command on its own line in a new comment. You must be somebody who
[may approve](../people.md#who-may-approve). With write permission alone, the author of a pull request can use
${listNames(({ who }) => who === 'authors')}.

${renderTable(['Command', 'Where', 'Effect'], rows)}

## When a command counts

mindmesh ignores a command:

- in an edited comment, or from a bot or one of the mesh's own accounts
- with extra words, such as \`/mindmesh ok with it\`
- in a quote, code, a table, a link, \`<details>\` or an HTML comment

Leave a blank line after a quote, because the line directly below it is part of the quote.

A command does not run, but gets a hint, if it is capitalised, follows other words or stands alone in backticks.
Commands also run in the text of a review, where they get no reaction. \`@mesh-bot review\`, with the name of your
mesh's account, means \`/mindmesh review\`.

With \`effects.comments: on\`, an accepted command gets a 👍.
${listNames(({ match }) => match !== undefined)} get 👀 instead, because an agent answers later. A review that finds nothing
posts no comment: the check and \`/mindmesh why\` show who read the commit.
\`override\` gets a reply that names what was overridden. A command that is misspelt or has no effect gets a one-line
explanation. Replies and help list only the commands that you can use, and people who can use none get no reply.

## When an approval ends

Editing the issue's title or text always ends an approval. So does a comment by somebody who may not approve,
except on a [brief](../automations.md#from-a-brief-to-a-draft), whose developer never sees it:

| You approved | The approval ends when such a person | Then |
|---|---|---|
| with the code, or after the issue was announced as ready | adds a comment | The product owner reads the issue again, and puts a new code into its comment. With \`issues.rereadOn: mentions\`, it reads the issue only if the comment mentions mindmesh. |
| while questions were open: your own issue, or with the text's full hash | adds or edits a comment | Approve again. \`mindmesh approvals ls --all\` shows the state. |

<!-- Generated from roles/policy/command-table.ts by scripts/generate/comment-commands.ts: change the table there. -->
`;
}

function toCells(name: CommandName, form: CommandForm): readonly string[] {
  const usage = `\`/mindmesh ${formatUsage(name, form)}\``;
  const place = form.only ?? getCommandRow(name).only ?? 'issue, pull request';
  return [form.page === undefined ? usage : `[${usage}](../${form.page})`, place, `${form.effect}.`];
}

function listNames(isListed: (row: CommandRow) => boolean): string {
  const names = COMMAND_NAMES.filter((name) => isListed(getCommandRow(name))).map((name) => `\`${name}\``);
  return new Intl.ListFormat('en-GB').format(names);
}
