import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { slug } from 'github-slugger';
import { defineConfig, type Plugin } from 'vitepress';
import { drawDiagrams, keepCodeLiteral, linkToRepository } from './markdown.ts';
import { SEARCH_OPTIONS } from './search.ts';
import { readSections } from './sections.ts';

const ROOT = join(import.meta.dirname, '../..');
const DOCS = join(ROOT, 'docs');
const ICON = `data:image/svg+xml,${encodeURIComponent(readFileSync(join(ROOT, 'daemon/web/dashboard/page/icon.svg'), 'utf8'))}`;

/** Compiled pages import Vue, which Vite cannot find from docs/. Node finds it when it renders them below site/. */
const EXTERNAL_VUE: Plugin = {
  name: 'external-vue',
  enforce: 'pre',
  resolveId: (id, _importer, { ssr }) => (ssr && /^vue(\/|$)/.test(id) ? { id, external: true } : undefined),
};

const { DOCS_BASE = '/', DOCS_SOURCE_URL } = process.env;
const sections = readSections(DOCS);

export default defineConfig({
  title: 'mindmesh',
  description: 'LLM agents that review pull requests, build issues and investigate alerts, on your own machines.',
  lang: 'en-GB',
  base: DOCS_BASE,
  srcDir: DOCS,
  srcExclude: ['**/*template.md'],
  outDir: 'dist',
  // Otherwise every page repeats the sidebar's data.
  metaChunk: true,
  // scripts/check/site/ checks the links, with their anchors.
  ignoreDeadLinks: true,
  head: [['link', { rel: 'icon', href: ICON }]],
  markdown: {
    // A page has the same anchors, and the same meaning of `{…}`, as on GitHub.
    anchor: { slugify: slug },
    attrs: { disable: true },
    config: (md) => md.use(keepCodeLiteral).use(drawDiagrams).use(linkToRepository, DOCS, DOCS_SOURCE_URL),
  },
  themeConfig: {
    logo: ICON,
    sidebar: sections,
    outline: [2, 3],
    search: { provider: 'local', options: { detailedView: true, miniSearch: { searchOptions: SEARCH_OPTIONS } } },
    ...(DOCS_SOURCE_URL && { editLink: { pattern: `${DOCS_SOURCE_URL}/docs/:path`, text: 'View the source' } }),
  },
  vite: {
    plugins: [EXTERNAL_VUE],
    // The search index is one large chunk, which loads with the first search.
    build: { chunkSizeWarningLimit: 2000 },
  },
});
