import { isObject } from '#lib/json.ts';
import { isNodeTool } from '../manifest.ts';
import { exceedsTimesPerHour } from '../settings/cron.ts';
import { parseMatchers } from '../settings/matchers.ts';
import { findNearest } from '../settings/nearest.ts';
import { isSwitchWord } from '../settings/off.ts';
import { isProposalOutput } from '../work/proposal.ts';
import {
  ANY_CLUSTER,
  chooseOutput,
  EACH_CLUSTER,
  isAboutCluster,
  isCampaign,
  isManual,
  listEvents,
} from './build-general.ts';
import { checkAutomation } from './check-automation.ts';
import { checkCommand } from './command.ts';
import { MAX_SCHEDULED_TIMES_PER_HOUR, MIN_DEFINED_TOKENS } from './definitions.ts';
import { eventHas } from './events.ts';
import { type Mistake, mistakeIf } from './file-problems.ts';
import { KEY_HINTS, WHEN_HINTS } from './foreign-names.ts';
import { type FrontMatter, MAX_PATTERN_CHARS, WHERE_MESSAGE } from './general-schema.ts';

const WHEN_EXAMPLES = '`when: pull_request`, `when: { paths: [billing/] }` or `when: { schedule: "0 8 * * MON" }`';

/** Explains missing keys and those of other formats, for which the schema has no good fix. */
export function checkKeys(values: Readonly<Record<string, unknown>>): Mistake[] {
  const explain = (object: unknown, hints: ReadonlyMap<string, string>, parent: readonly string[]) =>
    Object.keys(isObject(object) ? object : {}).flatMap((key) =>
      mistakeIf(hints.has(key), [...parent, key], `is not a known key; ${hints.get(key)}`),
    );
  return [
    ...mistakeIf(
      values.when === undefined,
      ['when'],
      `is missing: say when the general runs, such as ${WHEN_EXAMPLES}`,
    ),
    ...mistakeIf(
      isObject(values.when) && values.when.events === undefined && isObject(values.when.labels),
      ['when', 'labels', 0],
      'is a map, which selects only alerts: add `events: alert`, or list the names of labels',
    ),
    ...explain(values, KEY_HINTS, []),
    ...explain(values.when, WHEN_HINTS, ['when']),
  ];
}

/** Returns the combinations of valid settings that never match, have no effect or are not allowed. */
export function checkCombinations(name: string, settings: FrontMatter): Mistake[] {
  const isRenamed = settings.name !== undefined && settings.name !== name;
  // The node validates answers with the schema: a pattern can take exponential time, and a reference can loop.
  const isUnbounded = /"(?:pattern":"|patternProperties":|\$ref":)/.test(JSON.stringify(settings.data ?? {}));
  const specific = checkAutomation(settings);
  const common = [
    ...mistakeIf(isRenamed, ['name'], `must be ${name}, like the file: remove it, and use title for a display name`),
    ...mistakeIf(isUnbounded, ['data'], 'must not contain pattern or $ref: use enum, or repeat the definition'),
    ...(settings.when.schedule === undefined ? checkEvents(settings) : checkSchedule(settings, settings.when.schedule)),
    ...mistakeIf(
      settings.endpoint !== undefined && settings.tools !== undefined,
      ['tools'],
      'cannot be combined with endpoint, because a service gets no tools: remove it',
    ),
    ...checkLabels(settings),
    ...checkCommand(settings),
    ...checkIncidents(settings),
    ...checkWhere(settings),
    ...checkTools(settings),
    ...checkDiff(settings),
    ...checkOutput(settings),
  ];
  // Two fixes for one key could contradict each other.
  return [...specific, ...common.filter(({ path }) => !specific.some((each) => each.path.join() === path.join()))];
}

const INSTRUCTION_BYTES_PER_TOKEN = 3;

/** With a smaller budget every task would fail, however small its event. */
export function checkTokenBudget({ budget }: FrontMatter, instructions: string): Mistake[] {
  const own = Buffer.byteLength(instructions) / INSTRUCTION_BYTES_PER_TOKEN;
  const least = MIN_DEFINED_TOKENS + Math.round(own / 1_000) * 1_000;
  const text = `cannot hold the prompt with these instructions and an answer: use at least ${least}, or delete the key`;
  return mistakeIf((budget?.tokens ?? least) < least, ['budget', 'tokens'], text);
}

export function checkFrequency(cron: string, path: readonly PropertyKey[]): Mistake[] {
  const text = `fires more than ${MAX_SCHEDULED_TIMES_PER_HOUR} times per hour: set the first field to a minute, as in "0 8 * * MON", or to */15`;
  return mistakeIf(exceedsTimesPerHour(cron, MAX_SCHEDULED_TIMES_PER_HOUR), path, text);
}

function checkSchedule({ when }: FrontMatter, cron: string): Mistake[] {
  const text = 'cannot be combined with when.schedule, which has no event: remove one, or use two files';
  return [
    ...checkFrequency(cron, ['when', 'schedule']),
    ...(['events', 'paths', 'labels', 'branches'] as const).flatMap((key) =>
      mistakeIf(when[key] !== undefined, ['when', key], text),
    ),
  ];
}

function checkEvents({ when }: FrontMatter): Mistake[] {
  const events = listEvents(when);
  const unmatchable = (['paths', 'labels', 'branches'] as const).flatMap((key) => {
    const without = events.filter((event) => !eventHas(event, key));
    const text = `cannot be used with ${without.join(', ')}, because such events have no ${key}: remove one, or use two files`;
    return mistakeIf(when[key] !== undefined && without.length > 0, ['when', key], text);
  });
  const examples = when.repositories
    ? '`schedule: "0 8 * * MON"`, `events: manual` or other events beside repositories'
    : WHEN_EXAMPLES;
  const negated = (['labels', 'branches', 'repositories'] as const).flatMap((key) =>
    mistakeIf(
      when[key]?.some((pattern) => pattern.startsWith('!')) === true && events.length > 0,
      ['when', key],
      `cannot exclude with !: list the ${key} that the general is for`,
    ),
  );
  return [
    ...mistakeIf(
      events.length === 0 && !isManual(when),
      ['when'],
      `names no event, path, label or schedule: write ${examples}`,
    ),
    ...mistakeIf(when.timeZone !== undefined, ['when', 'timeZone'], 'has no effect without when.schedule: remove it'),
    ...unmatchable,
    ...negated,
  ];
}

function checkLabels({ when: { events = [], labels = [] } }: FrontMatter): Mistake[] {
  const path = ['when', 'labels'];
  if (!events.includes('alert')) {
    const isLong = labels.some(({ length }) => length > MAX_PATTERN_CHARS);
    return mistakeIf(isLong, path, `has an item of more than ${MAX_PATTERN_CHARS} characters`);
  }
  if (events.some((event) => event !== 'alert' && eventHas(event, 'labels')))
    return mistakeIf(labels.length > 0, path, 'cannot select both alerts and other events: use two files');
  return labels.flatMap((label, at) => {
    const { problem } = parseMatchers(label);
    return problem === undefined ? [] : [{ path: [...path, at], text: problem }];
  });
}

function checkIncidents({ when, incidents }: FrontMatter): Mistake[] {
  const isUnused = incidents !== undefined && !listEvents(when).some((event) => eventHas(event, 'incidents'));
  return mistakeIf(isUnused, ['incidents'], 'has no effect without alerts: add alert to when.events, or remove it');
}

const EACH_CLUSTER_WORDS = /^(?:all|each|every|everywhere|broadcast|(?:all|every|per)-clusters?)$/;

function checkWhere({ where = [] }: FrontMatter): Mistake[] {
  const isMixed = where.length > 1 && where.some((each) => each === ANY_CLUSTER || each === EACH_CLUSTER);
  // Any other word is the name of a cluster, and the general would wait for that cluster forever.
  const isMisspelled = where.some(
    (each) =>
      each !== EACH_CLUSTER &&
      (EACH_CLUSTER_WORDS.test(each) ||
        isSwitchWord(each) ||
        (/^(?:each|any)./.test(each) && findNearest(each, [EACH_CLUSTER, 'any-cluster', 'anywhere']) !== undefined)),
  );
  return mistakeIf(isMixed || isMisspelled, ['where'], WHERE_MESSAGE);
}

function checkTools({ when, tools = [] }: FrontMatter): Mistake[] {
  const events = listEvents(when);
  const isScheduled = when.schedule !== undefined && !isCampaign(when);
  const clusterTools = tools.filter(isNodeTool);
  const repositoryTools = tools.filter((tool) => !isNodeTool(tool) && tool !== 'ask_general');
  return [
    ...mistakeIf(
      clusterTools.length > 0 && events.length > 0 && !events.some((event) => eventHas(event, 'clusterTools')),
      ['tools'],
      `only alerts, schedules and operators' questions get cluster tools, because anybody may have written the text of another event (rule T10): remove ${clusterTools.join(', ')}`,
    ),
    ...mistakeIf(
      repositoryTools.length > 0 && isScheduled,
      ['tools'],
      `a schedule has no repository: add when.repositories, or remove ${repositoryTools.join(', ')}`,
    ),
  ];
}

/** Paths are compared with the diff, which a general gets only through `read_diff`, and for a push only as a reviewer. */
function checkDiff({ when, tools, output }: FrontMatter): Mistake[] {
  const events = listEvents(when);
  const isReviewer = ['review', 'check-run'].includes(output ?? chooseOutput(events));
  const needsDiff = when.paths !== undefined || (isReviewer && events.includes('pull_request'));
  return [
    ...mistakeIf(
      needsDiff && tools?.includes('read_diff') === false,
      ['tools'],
      'has no read_diff, so the general would not see which files changed: add read_diff',
    ),
    ...mistakeIf(
      when.paths !== undefined && events.includes('commit_graph') && !isReviewer,
      ['when', 'paths'],
      `selects pushes only for a general that reviews them: ${isProposalOutput(output) ? 'use the event pr_merged' : 'set `output: check-run`'}, or remove it`,
    ),
  ];
}

function checkOutput({ when, output, labels, tools = [] }: FrontMatter): Mistake[] {
  const events = listEvents(when);
  const isScheduled = when.schedule !== undefined && !isCampaign(when);
  const needsRepository = output === 'review' || output === 'check-run' || output === 'label';
  const hasNoPlace = isScheduled
    ? output !== undefined && output !== 'chat' && output !== 'report'
    : needsRepository && events.length > 0 && events.every(isAboutCluster);
  const replies = (output ?? chooseOutput(events)) === 'comment' && !events.every(isAboutCluster);
  return [
    ...mistakeIf(
      hasNoPlace,
      ['output'],
      'needs a pull request, an issue or a commit, which this general never gets: use chat',
    ),
    ...mistakeIf(
      labels !== undefined && output !== 'label' && !replies && !tools.includes('label'),
      ['labels'],
      'lists the labels that the general may set: add `output: label`, or move it to when.labels to select events by label',
    ),
  ];
}
