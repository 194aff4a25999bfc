import assert from 'node:assert/strict';
import type { CheckBody } from '../../../protocols/effects/effect-bodies.ts';
import type { Notice } from '../../../protocols/effects/notice.ts';
import type { Answer } from '../../../protocols/work/result.ts';
import type { Analysis } from '../../../roles/general/workflow/analysis.ts';
import { maskSecrets } from '../../../roles/text/secrets/redact.ts';
import { meshEvent } from '../../fakes/events.ts';
import { resultOf } from '../../fakes/records.ts';
import { assertGoldenText } from '../../support/golden.ts';

/** A comment, several variants of a sentence, a check, or a chat message. */
export type Post = string | readonly (string | undefined)[] | CheckBody | Notice | undefined;

/** Terms of the manual and the code, which a reader of the forge does not know. */
const OWN_TERMS = /\b(general|brief|campaign|remark|head|waiver|dead letter|effect|hop|subject|manifest|slot)s?\b/i;
/** Code, markers, URLs and identifiers such as `code-review-general` are typed or parsed, not read. */
const NOT_PROSE = /```[\s\S]*?```|`[^`\n]*`|<!--[\s\S]*?-->|\S*\w[-./@]\w\S*|takes? effect|\| Effect \|/g;

/** Compares the texts with `test/golden/posts/<topic>.md`, which has a heading for each situation. */
export function assertPosts(topic: string, posts: Readonly<Record<string, Post>>): void {
  const sections = Object.entries(posts).map(([situation, post]) => {
    const text = formatPost(post);
    assert.doesNotMatch(text.replaceAll(NOT_PROSE, ''), OWN_TERMS, `"${situation}" uses an internal term: ${text}`);
    return `# ${situation}\n\n${text}\n`;
  });
  assertGoldenText(`posts/${topic}.md`, sections.join('\n'));
}

function formatPost(post: Post): string {
  assert.ok(post, 'nothing is posted');
  if (typeof post === 'string') return post;
  if ('conclusion' in post) {
    const state = post.unfinished === 'pending' ? 'pending' : post.conclusion;
    return `Check \`${post.name}\`, ${state}: **${post.title}**\n\n${post.summary}`.trimEnd();
  }
  if (!('title' in post)) return post.map((each) => `- ${formatPost(each)}`).join('\n');
  const links = (post.links ?? []).map(({ label, url }) => `[${label}](${url})`);
  const title = post.url === undefined ? post.title : `[${post.title}](${post.url})`;
  return [`**${title}**`, post.text, ...links].filter(Boolean).join('\n');
}

export const redact = maskSecrets;

export const ALERT = meshEvent({
  kind: 'needs_attention',
  actor: '',
  source: 'urn:alertmanager',
  data: {
    alert: { name: 'HighErrorRate', status: 'firing', summary: '9% of requests fail.', labels: { service: 'shop' } },
  },
});

export function signedBy(title: string) {
  return { general: 'any', title, redact };
}

/** What a model answered. */
export function answered(summary: string, more: Partial<Answer> = {}) {
  const result = resultOf(summary);
  return { ...result, engine: 'model', answer: { ...result.answer, ...more } } as const satisfies Analysis;
}
