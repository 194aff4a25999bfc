import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DefaultTheme } from 'vitepress';

const PAGE_ROW = /^\| \[(.+?)\]\((.+?)\.md\) \|/gm;

/** Returns the sidebar. It is the table of contents in index.md, which readers of the Markdown files use too. */
export function readSections(docs: string): DefaultTheme.SidebarItem[] {
  const [, ...sections] = readFileSync(join(docs, 'index.md'), 'utf8').split(/^## /m);
  return sections.map((section, at) => ({
    text: section.slice(0, section.indexOf('\n')),
    // The section of the current page opens too.
    collapsed: at > 0,
    items: [...section.matchAll(PAGE_ROW)].map(([, text, page = '']) => ({
      text,
      link: `/${page.replace(/index$/, '')}`,
    })),
  }));
}
