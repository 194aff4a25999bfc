import type { DefaultTheme } from 'vitepress';

type SearchOptions = NonNullable<DefaultTheme.LocalSearchOptions['miniSearch']>['searchOptions'];

/** VitePress sends these functions to the browser as text, so they can use nothing outside themselves. */
export const SEARCH_OPTIONS: SearchOptions = {
  // In short words, one other letter is another word: "probe" is not "prove".
  fuzzy: (term) => (term.length > 6 ? 0.2 : false),
  prefix: (term) => term.length > 3,
  processTerm: (term) => (/^(an?|and|do|how|i|in|is|my|of|the|to|what)$/i.test(term) ? null : term.toLowerCase()),
  // Guides come first: most readers search for a task.
  boostDocument: (id: string) => {
    if (/\/(decisions\/|(architecture|performance|replication|rules|scheduling|testing)\.html)/.test(id)) return 0.3;
    return /\/(reference\/|(commands|compatibility|configuration|errors|limits|metrics)\.html)/.test(id) ? 0.6 : 1;
  },
};
