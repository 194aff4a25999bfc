import { plural } from '#lib/plural.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { formatList, type Signal, signal } from './signal.ts';
import { shortSha } from './texts.ts';

const MIN_DESCRIPTION_CHARS = 60;
const VAGUE_TITLE = /^(?:updates?|fix(?:es)?|changes?|test|wip|misc|stuff|patch|cleanup|minor|[\w./-]+)[.!]?$/i;
const VAGUE_MESSAGE =
  /^(?:updates?|fix(?:es|ed)?|changes?|tests?|wip|misc|stuff|\.+|cleanup|minor|oops|typo|temp|asdf\w*)[.!]?$/i;
/** An issue, a pull request or a page that gives the reason. */
const LINK = /(?:^|[\s([])(?:[\w.-]+\/[\w.-]+)?#\d+\b|\bhttps?:\/\/\S+|\b[A-Z][A-Z0-9]{1,9}-\d+\b/;
const STEPS =
  /\b(?:steps to reproduce|reproduc\w+|expected|actual(?:ly)?|observed|stack ?trace|version)\b|^\s*\d+[.)]\s/im;
const DEFECT =
  /\b(?:bugs?|crash(?:es|ed)?|errors?|exceptions?|broken|fails?|failing|regressions?|doesn't work|does not work|wrong)\b/i;
/** Phrases typical of a bug report, whatever its author calls it. */
const REPORT = /\b(?:steps to reproduce|reproduc\w+|actual(?:ly)?|observed|stack ?trace|worked in|grew from)\b/i;
const CRITERIA =
  /\b(?:acceptance criteria|definition of done|given .{1,200} when .{1,200} then|must|should|so that)\b/i;

/** Detects missing information in titles, descriptions and commit messages. */
export function detectDescriptionSignals({ data }: MeshEvent): Signal[] {
  const { pullRequest, issue, push } = data;
  if (push !== undefined) return checkCommitMessages(push.commits);
  if (pullRequest !== undefined) {
    return [...checkBody(pullRequest), ...checkLinks(pullRequest.body)];
  }
  if (issue === undefined) return [];
  return [...checkBody(issue), ...(issue.isPullRequest ? [] : checkRequirements(issue))];
}

function checkBody({ title, body }: { title: string; body: string }): Signal[] {
  const signals: Signal[] = [];
  const text = body.trim();
  if (text === '') {
    signals.push(
      signal('no-description', 'medium', 'There is no description', 'The description is empty.', 'description'),
    );
  } else if (text.length < MIN_DESCRIPTION_CHARS) {
    signals.push(
      signal('short-description', 'low', 'The description is short', `${text.length} characters.`, 'description'),
    );
  }
  if (title.trim().length < 10 || VAGUE_TITLE.test(title.trim())) {
    signals.push(signal('vague-title', 'low', 'The title is vague', `${title.trim().length} characters.`, 'title'));
  }
  const open = text.match(/^\s*[-*] \[ \]/gm)?.length ?? 0;
  if (open > 0) {
    signals.push(
      signal('open-checklist', 'low', 'The checklist has open items', plural(open, 'open item'), 'description'),
    );
  }
  return signals;
}

function checkLinks(body: string): Signal[] {
  if (body.trim() === '' || LINK.test(body)) return [];
  return [
    signal(
      'no-link',
      'info',
      'No issue or reason is linked',
      'The description has no issue number and no link.',
      'description',
    ),
  ];
}

function checkRequirements({ title, body }: { title: string; body: string }): Signal[] {
  const signals: Signal[] = [];
  const text = `${title}\n${body}`;
  const questions = body.match(/\?(?=\s|$)/g)?.length ?? 0;
  if (questions > 0) {
    signals.push(
      signal(
        'questions',
        'low',
        'The description has open questions',
        plural(questions, 'question mark'),
        'description',
      ),
    );
  }
  if (DEFECT.test(text) || REPORT.test(body)) {
    const defectDetail = 'Something does not work as it did or should.';
    signals.push(signal('defect', 'info', 'Bug report', defectDetail, 'description'));
    if (!STEPS.test(body)) {
      const detail = 'The report has no steps, no expected result and no version.';
      signals.push(signal('no-steps', 'medium', 'No steps to reproduce', detail, 'description'));
    }
  } else if (!CRITERIA.test(body)) {
    const detail = 'The description does not say when the work counts as done.';
    signals.push(signal('no-criteria', 'medium', 'There are no acceptance criteria', detail, 'description'));
  }
  return signals;
}

function checkCommitMessages(commits: readonly { id: string; message: string }[]): Signal[] {
  const vague = commits.filter(
    ({ message }) => VAGUE_MESSAGE.test(message.split('\n', 1)[0]?.trim() ?? '') || message.trim().length < 5,
  );
  if (vague.length === 0) return [];
  const ids = vague.map(({ id }) => shortSha(id));
  const title = 'Commit messages are vague';
  return [
    signal('vague-messages', 'low', title, `${plural(vague.length, 'commit')}: ${formatList(ids)}`, `commit ${ids[0]}`),
  ];
}
