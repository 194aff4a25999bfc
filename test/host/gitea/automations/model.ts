// A model that follows the example automations. It answers only from what its prompt and its tools have shown it.
import { readPage } from '../../../journeys/manual.ts';
import type { Asked, Said } from '../../../support/model-servers/model-server.ts';

const SILENT = { summary: 'Read.', findings: [], recommendations: [], confidence: 0.9 };
const DEVELOPER = 'You write code and its tests for an issue';
/** A brief says this, and the developer does it. */
const EDIT = /In `([^`]+)`, replace `([^`]+)` with `([^`]+)`\./;

export const readExample = (name: string) => readPage(`examples/automations/${name}.md`);
export const isDeveloper = ({ text }: Asked) => text.includes(DEVELOPER);

const say = (summary: string, more = {}): Said => ({ value: { ...SILENT, summary, ...more } });
export const call = (name: string, args: object): Said => ({ calls: [{ name, arguments: JSON.stringify(args) }] });
export const propose = (title: string, text: string, manual?: string) =>
  say(title, { proposal: { title, text, manual } });
export const quote = (pattern: RegExp, { text }: Asked) => pattern.exec(text)?.[1] ?? `nothing like ${pattern.source}`;

/** By the first words of their instructions. */
const GENERALS: Record<string, (asked: Asked) => Said> = {
  'We are moving to Node 24': (asked) => {
    if (!asked.isToldResults) return call('read_file', { path: '.nvmrc' });
    if (asked.text.includes('v24.1.0')) return say('It uses Node 24 already.', { proposal: null });
    // Like a real model, it never words a proposal in the same way twice.
    const edit = `In \`.nvmrc\`, replace \`${quote(/(v20\.\d+\.0)/, asked)}\` with \`v24.2.0\`.`;
    return propose('Move to Node 24', `${edit} Checked at ${new Date().toISOString()}.`);
  },
  'CI has failed on the main branch': (asked) =>
    propose('Fix the limit', `In \`src/limit.js\`, replace \`${quote(/got (\d+) items/, asked)}\` with \`50\`.`),
  'A pull request was merged': (asked) =>
    propose(
      'Document the limit',
      `In \`README.md\`, replace \`10\` with \`${quote(/\+\s*export const limit = (\d+)/, asked)}\`.`,
    ),
  'Draft the notes for this release': (asked) =>
    asked.isToldResults
      ? propose('Release notes for v1.1.0', `## New\n\n- ${quote(/(Raise the \w+)/, asked)}`)
      : call('list_commits', {}),
  'Find out whether this issue was reported before': (asked) => {
    if (!asked.isToldResults) return call('list_issues', { query: 'basket' });
    return say(asked.text.includes('once more') ? `Like "${quote(/(Empty basket \w+)/, asked)}".` : 'NO_REPLY');
  },
  'Triage this new issue': () => say('Which version do you use?', { labels: ['bug'] }),
  'Write a plan for testing': (asked) =>
    say(`1. Order ${quote(/\+\s*export const limit = (\d+)/, asked)} items ${quote(/(on a \w+ phone)/, asked)}.`),
};

export function followExamples(asked: Asked): Said {
  if (isDeveloper(asked)) return develop(asked);
  if (asked.text.includes('You are a product owner'))
    return { value: { needs_clarification: true, questions: ['Since when?'], refined_description: '' } };
  const general = Object.entries(GENERALS).find(([words]) => asked.text.includes(words));
  return general?.[1](asked) ?? say('Read.', { labels: [] });
}

function develop({ text }: Asked): Said {
  const [summary, path, search, replace] = EDIT.exec(text) ?? [];
  const shared = { tests: [], confidence: 0.9 };
  if (!text.includes('Write the change and its tests'))
    return {
      value: { ...shared, summary, kind: 'feature', wants: [], files: [{ path, action: 'change', what: summary }] },
    };
  // It has no idea how to fix a failed test.
  const edits = [text.includes('Fix the problem.') ? { search: replace, replace: `${replace} ` } : { search, replace }];
  const files = [{ path, code: null, edits }];
  return { value: { ...shared, files, remove: [], commitMessage: `Update ${path}`, notes: summary } };
}
