import type { LentText } from '#protocols/api/lent.ts';
import { type SharedDiff, SharedDiffSchema } from '#protocols/orgs/shared-diff.ts';
import { describeModes } from '#protocols/repositories/file-mode.ts';
import type { Display } from '../../../output/rendering.ts';
import { sanitize } from '../../../output/sanitize.ts';

/** Characters that a terminal does not show, and that could hide text from the person who approves it. */
const INVISIBLE = /[\p{Cf}\p{Default_Ignorable_Code_Point}\r]/gu;

/**
 * Renders everything that another org sent with a task, in full. Each line is prefixed, so that none can be mistaken
 * for the command's own output.
 */
export function renderPartnerText(org: string, { diff, ...data }: LentText['data'], { paint }: Display): string {
  const parsed = SharedDiffSchema.safeParse(diff).data;
  const blocks = [...listValues(data), ...(parsed === undefined ? [] : listFiles(parsed))];
  const lines = blocks.flatMap(([label, text]) => [
    `  ${paint.dim(reveal(label))}`,
    ...(text === '' ? [] : text.split(/\r?\n/).map((line) => `  │ ${reveal(line)}`)),
  ]);
  return `${paint.bold(`Sent by ${sanitize(org)}`)}\n${lines.map((line) => `${line}\n`).join('')}`;
}

type Block = readonly [label: string, text: string];

/** Empty values are skipped: they stand for fields that are not shared. */
function listValues(value: unknown, path = ''): Block[] {
  if (typeof value !== 'object' || value === null) {
    return value === '' || value === 0 || value === false ? [] : [[path, String(value)]];
  }
  // The sender chooses the names of facts and labels, so they are text even without a value.
  const isNamedBySender = path === 'facts' || path === 'alert.labels';
  return Object.entries(value).flatMap(([name, each]): Block[] => {
    const child = path === '' ? name : `${path}.${name}`;
    return isNamedBySender ? [[child, String(each)]] : listValues(each, child);
  });
}

function listFiles({ files, isCut }: SharedDiff): Block[] {
  const blocks = files.map((file): Block => {
    const { path, previousPath, status, patch } = file;
    const notes = [
      status,
      previousPath && `from ${previousPath}`,
      describeModes(file),
      patch === undefined && 'content omitted',
    ];
    return [`diff of ${path} (${notes.filter(Boolean).join(', ')})`, patch ?? ''];
  });
  return isCut ? [...blocks, ['the change has more files, which were not sent', '']] : blocks;
}

function reveal(text: string): string {
  const escaped = text.replace(INVISIBLE, (character) => `\\u{${character.codePointAt(0)?.toString(16)}}`);
  return sanitize(escaped, '\t');
}
