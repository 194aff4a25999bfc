// Finds links that lead nowhere: those of the built site, and references to the manual in other files.
import { posix } from 'node:path';
import { type DefaultTreeAdapterTypes, parse } from 'parse5';

/** The files of a site by their path, with the HTML of those that are pages. */
export type SiteFiles = ReadonlyMap<string, string | undefined>;

interface Page {
  readonly ids: ReadonlySet<string>;
  readonly links: readonly string[];
}

/** A reference in a message, or a relative link. After another directory, it would be part of another project's URL. */
const CITATION = /(?<!\w\/?)docs\/([\w/-]+)\.md(?:#([\w-]+))?/g;
const ORIGIN = 'https://site.invalid';

export class SiteLinks {
  readonly #pages = new Map<string, Page | undefined>();

  constructor(files: SiteFiles) {
    for (const [path, html] of files) this.#pages.set(path, html === undefined ? undefined : readPage(html));
  }

  /** @param base the path below which the site is served, with a slash at both ends */
  findDeadLinks(base: string): string[] {
    return [...this.#pages].flatMap(([path, page]) => {
      const dead = (page?.links ?? []).filter((link) => {
        const { origin, pathname, hash } = new URL(link, `${ORIGIN}${base}${path}`);
        const target = posix.relative(base, pathname.replace(/\/$/, '/index.html'));
        return origin === ORIGIN && !this.#has(decodeURI(target), decodeURIComponent(hash.slice(1)));
      });
      return [...new Set(dead)].map((link) => `docs/${path.replace(/\.html$/, '.md')}: ${link}`);
    });
  }

  /** Returns the references in a text to pages and anchors that the site does not have. */
  findDeadCitations(text: string): string[] {
    const dead = [...text.matchAll(CITATION)].filter(([, page, anchor = '']) => !this.#has(`${page}.html`, anchor));
    return dead.map(([citation]) => citation);
  }

  #has(path: string, anchor: string): boolean {
    return anchor === '' ? this.#pages.has(path) : (this.#pages.get(path)?.ids.has(anchor) ?? false);
  }
}

function readPage(html: string): Page {
  const attributes = listAttributes(parse(html));
  const valuesOf = (...names: string[]) =>
    attributes.filter(({ name }) => names.includes(name)).map(({ value }) => value);
  return { ids: new Set(valuesOf('id')), links: valuesOf('href', 'src', 'srcset') };
}

function listAttributes(node: DefaultTreeAdapterTypes.Node): { name: string; value: string }[] {
  const below = 'childNodes' in node ? node.childNodes.flatMap(listAttributes) : [];
  return 'attrs' in node ? [...node.attrs, ...below] : below;
}
