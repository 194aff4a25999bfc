// Plugins that render pages as GitHub does.
import { existsSync, readFileSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { renderMermaidSVG } from 'beautiful-mermaid';
import { slug } from 'github-slugger';
import type { MarkdownEnv, MarkdownRenderer } from 'vitepress';

const DIAGRAM_COLOURS = {
  bg: 'var(--vp-c-bg)',
  fg: 'var(--vp-c-text-1)',
  muted: 'var(--vp-c-text-2)',
  transparent: true,
};

/** Vue would evaluate `{{ … }}` in inline code. */
export function keepCodeLiteral(md: MarkdownRenderer): void {
  md.renderer.rules.code_inline = (tokens, at) =>
    `<code v-pre>${md.utils.escapeHtml(tokens[at]?.content ?? '')}</code>`;
}

/** Draws `mermaid` blocks during the build, so that readers load no renderer. */
export function drawDiagrams(md: MarkdownRenderer): void {
  md.core.ruler.push('diagrams', ({ tokens }) => {
    for (const token of tokens.filter(({ type, info }) => type === 'fence' && info === 'mermaid')) {
      // The site loads nothing from other hosts, and the renderer imports a web font.
      const svg = renderMermaidSVG(token.content, DIAGRAM_COLOURS).replace(/^ *@import .*$/gm, '');
      token.type = 'html_block';
      token.content = `<div class="diagram" v-html="${md.utils.escapeHtml(JSON.stringify(svg))}"></div>\n`;
    }
  });
}

/**
 * Points links to files outside `docs` at the repository. A dead link stays, so the link check reports it.
 * @param sourceUrl where the repository's files are shown; without it, such links become plain text
 */
export function linkToRepository(md: MarkdownRenderer, docs: string, sourceUrl: string | undefined): void {
  md.core.ruler.push('repository-links', ({ tokens, env }) => {
    const { path: page }: MarkdownEnv = env;
    for (const children of tokens.map((token) => token.children ?? [])) {
      for (const [at, link] of children.entries()) {
        const [path = '', anchor] = link.attrGet('href')?.split('#') ?? [];
        if (!path.startsWith('../')) continue;
        const file = resolve(dirname(page), path);
        if (!relative(docs, file).startsWith('..') || !hasTarget(file, anchor)) continue;
        if (sourceUrl) {
          link.attrSet('href', `${sourceUrl}/${relative(dirname(docs), file)}${anchor ? `#${anchor}` : ''}`);
          continue;
        }
        const close = children.slice(at).find(({ type }) => type === 'link_close');
        for (const token of [link, close]) if (token) token.hidden = true;
      }
    }
  });
}

function hasTarget(file: string, anchor: string | undefined): boolean {
  if (!existsSync(file)) return false;
  if (anchor === undefined) return true;
  const headings = readFileSync(file, 'utf8').match(/(?<=^#+ ).+/gm) ?? [];
  return headings.some((heading) => slug(heading) === anchor);
}
