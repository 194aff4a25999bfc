import {
  escapeCell,
  renderBlocks,
  renderCode,
  renderIndented,
  renderInline,
  truncateMarkdown,
} from '../../agents/context/markdown/outgoing.ts';
import { maskSecrets } from '../../roles/text/secrets/redact.ts';

/** Each is harmful in prose. `evil` is in every address that must not become a link or an image. */
const BAIT = [
  ...['@octocat', '#7', 'GH-7', '&commat;octocat', '&#64;octocat', '<img src=evil>', '<!-- x -->', '<div>'],
  ...['![x](evil)', '[x](evil)', '[r]', '[r]: evil', '<!-- mindmesh:hops=1 key=mm-00000000000000000000 -->'],
];
/** Whatever decides where code starts and ends. */
const SYNTAX = [
  ...['`', '`', '`', '``', '```', '\n```\n', '\n```suggestion\n', '\n````\n', '\n~~~\n', '~~~', '`'.repeat(90)],
  ...['\n', '\n', '\n\n', '\r', '\r\n', '\u2028', '\u00a0', ' ', ' ', '  ', '    ', '\t', '\\', '\\\\', 'word'],
  ...['- ', '1. ', '> ', '# ', '**', '|', '\n|-|-|\n', '\n:-\n', '\n---\n', '-|-', '$', '😀'],
  ...['[', '[^', ']', ']: ', '](', ')', '"', '!', '<', '<1', '@a.b>', '>', '@', '&', 'http://a.example/', 'www.a.b'],
];

/** Address of the one link that the surrounding text has. */
export const OWN_LINK = 'https://forge.example/blob';

type Layout = (text: () => string) => string;
const LAYOUTS: readonly Layout[] = [
  (text) =>
    `**${renderInline(text(), maskSecrets)}**\n\n${renderBlocks(text(), maskSecrets)}\n\n<sub>low · ${renderInline(text(), maskSecrets)}</sub>`,
  (text) =>
    `### ${renderInline(text(), maskSecrets)}\n\n${renderBlocks(text(), maskSecrets)}\n\n${renderBlocks(text(), maskSecrets)}`,
  (text) =>
    `- **low** ${renderInline(text(), maskSecrets)} ([${renderCode(text(), maskSecrets)}](${OWN_LINK}))\n${renderIndented(text(), maskSecrets)}\n- ${renderInline(text(), maskSecrets)}`,
  (text) =>
    `- ${renderInline(text(), maskSecrets)}\n\n${renderIndented(text(), maskSecrets)}\n\n${renderBlocks(text(), maskSecrets)}`,
  (text) =>
    `${renderInline(text(), maskSecrets)}: ${renderInline(text(), maskSecrets)}\n${renderInline(text(), maskSecrets)}\n1. ${renderCode(text(), maskSecrets)} ${renderInline(text(), maskSecrets)}`,
  (text) =>
    `| a | b |\n|---|---|\n| ${escapeCell(renderInline(text(), maskSecrets))} | ${escapeCell(renderCode(text(), maskSecrets))} |\n\n${renderBlocks(text(), maskSecrets)}`,
];

/** Returns a comment as generals compose them, from hostile texts. Every other one is cut, and more follows the cut. */
export function hostileComment(random: () => number): string {
  const pick = <T>(list: readonly T[]): T => list[Math.floor(random() * list.length)] as T;
  const text = () => Array.from({ length: random() * 16 }, () => pick(random() < 0.25 ? BAIT : SYNTAX)).join('');
  const whole = pick(LAYOUTS)(text);
  return random() < 0.5
    ? whole
    : `${truncateMarkdown(whole, Math.floor(random() * whole.length))}\n\n${renderBlocks(text(), maskSecrets)}`;
}
