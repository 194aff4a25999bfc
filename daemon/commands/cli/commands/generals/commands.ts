import { OUTCOME_GROUPS } from '#protocols/api/outcomes.ts';
import { USAGE_GROUPS } from '#protocols/api/usage.ts';
import { getList, getString, isOn } from '../../args.ts';
import type { CommandTable } from '../../command.ts';
import {
  BY,
  CONFIG_FILE,
  CURSOR,
  DECRYPT_OPTIONS,
  GENERAL,
  LIMIT,
  OUTPUT_OPTIONS,
  QUERY_OPTIONS,
  REPOSITORY,
  WATCHABLE_QUERY_OPTIONS,
} from '../options.ts';
import { parseGeneralFilter, parseSince, pickArgs, resolveActor } from '../requests.ts';
import { createListLoader, createViewLoader } from '../view-command.ts';

const loadAudit = createListLoader(
  'audit',
  async (args) => ({ ...pickArgs(args, 'subject'), ...parseGeneralFilter(args), ...(await parseSince(args)) }),
  async () => (await import('./audit-view.ts')).auditRendering,
);

/** What agents did and cost, and the generals themselves. */
export const AGENTS_COMMANDS: CommandTable = [
  {
    name: 'generals',
    summary: 'List the generals of all clusters and their load',
    featured: 'mesh',
    isList: true,
    options: WATCHABLE_QUERY_OPTIONS,
    load: createViewLoader(
      (client) => client.generals(),
      async () => (await import('./generals-view.ts')).generalsRendering,
    ),
  },
  {
    name: 'generals new',
    summary: 'Scaffold a ready-to-run custom general',
    about:
      'Writes NAME.md with commented settings. The name of a built-in general, such as security.md, adds instructions to that general. For a name without .md, if --dir or node.generalsDir is set, it writes a directory with a manifest and templates instead.',
    operands: [
      {
        name: 'called',
        help: 'NAME.md or a path to it; a name has lowercase letters, digits and hyphens',
        required: true,
      },
    ],
    options: [
      {
        name: 'dir',
        type: 'text',
        value: 'DIR',
        help: 'directory of custom generals (default: node.generalsDir, or ./generals)',
      },
      ...OUTPUT_OPTIONS,
      CONFIG_FILE,
    ],
    examples: [
      ['mindmesh generals new generals/billing.md', 'Create a general in one file'],
      ['mindmesh generals new billing-general --dir generals', 'Create a directory with a manifest'],
    ],
    load: () => import('./new.ts'),
  },
  {
    name: 'generals try',
    summary: 'Run the Markdown file of a general once, without effects',
    about:
      'Runs on a node, with its model and tools, and prints what would have been posted. Requires the role applier or admin. Exits with 6 if no model or service gave a complete answer. To try a reviewer on a checkout, run `mindmesh review --general FILE`. See docs/generals.md#trials.',
    operands: [
      { name: 'file', help: 'Markdown file of the general', required: true },
      {
        name: 'event',
        help: 'event id, subject such as acme/api#7, or repository (default: the newest matching event, or the first repository)',
      },
    ],
    options: [
      { name: 'cluster', type: 'text', value: 'NAME', help: 'cluster to run in', fallback: 'one that the file allows' },
      BY,
      ...QUERY_OPTIONS,
    ],
    examples: [
      ['mindmesh generals try generals/billing.md acme/api#7', 'Try a reviewer on a stored pull request'],
      ['mindmesh generals try generals/weekly.md --cluster eu', 'Try a scheduled general in one cluster'],
    ],
    load: () => import('./try.ts'),
  },
  {
    name: 'generals run',
    summary: 'Start a scheduled or manual general now',
    about:
      'Starts one task for each matching repository, with real effects, and does not wait for them. Requires an orchestrator, and the role applier or admin.',
    operands: [
      { name: 'general', help: 'name of a Markdown general', required: true },
      { name: 'repository', help: 'names or patterns (default: all of when.repositories)', many: true },
    ],
    options: [BY, ...QUERY_OPTIONS],
    examples: [['mindmesh generals run upgrade acme/api acme/web', 'Start a general on two repositories']],
    load: createViewLoader(
      (client, args, terminal) =>
        client.runGeneral({
          general: getString(args, 'general') ?? '',
          repositories: getList(args, 'repository'),
          ...resolveActor(args, terminal),
        }),
      async () => (await import('./run-view.ts')).startedRendering,
    ),
  },
  {
    name: 'generals eval',
    summary: 'Evaluate generals against their labelled cases',
    about:
      "Reads the cases from each general's directory. Uses the configured model, or the fixed rules if there is none. Requires no daemon and publishes nothing. Exits with 1 if a general scores below the threshold in its eval.json.",
    operands: [{ name: 'which', help: 'generals to evaluate (default: all that have cases)', many: true }],
    options: [
      { name: 'rules', type: 'switch', help: 'use the fixed rules even if a model is configured' },
      ...OUTPUT_OPTIONS,
      CONFIG_FILE,
    ],
    takesConfig: true,
    listedBy: 'generals',
    load: () => import('./eval.ts'),
  },
  {
    name: 'usage',
    summary: 'Show model usage: calls, tokens and cost',
    about:
      "Covers the whole organisation, in whole UTC days: --since 2h means all of today. The dashboard's overview shows the cost by hour. Token counts come from the providers; cost is calculated from the configured prices. See docs/models.md.",
    options: [
      {
        name: 'by',
        type: 'text',
        choices: USAGE_GROUPS,
        value: 'WHAT',
        help: 'group by',
        fallback: 'general',
      },
      { name: 'since', type: 'text', value: 'DAY', help: 'start date (UTC), or a duration', fallback: '30d' },
      REPOSITORY,
      ...WATCHABLE_QUERY_OPTIONS,
    ],
    examples: [
      ['mindmesh usage', 'Show usage per general for the last 30 days'],
      ['mindmesh usage --by day --since 7d', 'Show daily usage for the last 7 days'],
    ],
    load: () => import('./usage.ts'),
  },
  {
    name: 'outcomes',
    summary: 'Show the outcomes of findings on pull requests',
    about:
      'Counts the findings of the whole organisation that were posted, fixed, resolved by people, objected to, withdrawn, or got a thumbs up or down, and the results of their proofs. See docs/outcomes.md.',
    options: [
      { name: 'by', type: 'text', choices: OUTCOME_GROUPS, value: 'WHAT', help: 'group by', fallback: 'general' },
      { name: 'since', type: 'text', value: 'DAY', help: 'start date (UTC), or a duration', fallback: '30d' },
      ...WATCHABLE_QUERY_OPTIONS,
    ],
    examples: [
      ['mindmesh outcomes --by model --since 90d', "Compare the share of each model's findings that was fixed"],
    ],
    load: () => import('./outcomes.ts'),
  },
  {
    name: 'experiments',
    summary: 'Compare the variants of routes by outcome, cost and time',
    about:
      'Compares each variant of a route with the first, over all pull requests, issues and alerts of the experiment, and warns when the sample is too small or unreliable. See docs/outcomes.md.',
    options: [
      {
        name: 'since',
        type: 'text',
        value: 'DAY',
        help: 'include experiments that ended since this date (UTC) or duration',
        fallback: '30d',
      },
      ...WATCHABLE_QUERY_OPTIONS,
    ],
    examples: [['mindmesh experiments --since 400d', 'Show all retained experiments']],
    load: () => import('./experiments.ts'),
  },
];

export const AUDIT_COMMANDS: CommandTable = [
  {
    name: 'audit',
    summary: 'List the actions of agents and the decisions of people',
    about:
      'Shows tool calls, denied tools, plans and test runs across the organisation, newest last, with secrets redacted. -o json includes the full input and output.',
    isList: true,
    operands: [{ name: 'subject', help: 'issue or pull request, e.g. acme/api#7 (default: all)' }],
    options: [
      GENERAL,
      { name: 'since', type: 'text', value: 'TIME', help: 'maximum age, e.g. 2h or 7d', fallback: '24h' },
      LIMIT,
      CURSOR,
      { name: 'follow', type: 'switch', help: 'stream actions as JSON lines until Ctrl-C' },
      {
        name: 'cursor-file',
        type: 'text',
        value: 'FILE',
        help: 'file in which --follow saves its position to resume from',
      },
      ...WATCHABLE_QUERY_OPTIONS,
    ],
    examples: [
      ['mindmesh audit acme/api#7', 'List the last 24 hours of actions on a pull request'],
      ['mindmesh audit --follow --cursor-file audit.cursor >> audit.jsonl', 'Export all actions to a log store'],
    ],
    load: async () => ({
      run: async (args, ...rest) => {
        const isFollowed = isOn(args, 'follow') || getString(args, 'cursor-file') !== undefined;
        return (await (isFollowed ? import('./audit-follow.ts') : loadAudit())).run(args, ...rest);
      },
    }),
  },
  {
    name: 'audit verify',
    summary: 'Verify the signatures of stored records',
    about:
      "Verifies each record against its node's signed log, and the requests and responses of other organisations against their keys in orgs.yaml. Exits with 1 unless everything is verified. --data-dir and --backup need no daemon.",
    operands: [{ name: 'event', help: 'event id, or a unique prefix or suffix (default: all events within --since)' }],
    options: [
      { name: 'since', type: 'text', value: 'TIME', help: 'maximum age, e.g. 2h or 7d', fallback: '24h' },
      { name: 'data-dir', type: 'text', value: 'DIR', help: 'verify the data directory of a stopped node' },
      { name: 'backup', type: 'text', value: 'FILE', help: 'verify a backup' },
      ...DECRYPT_OPTIONS,
      ...QUERY_OPTIONS,
    ],
    examples: [
      ['mindmesh audit verify 72d3162e', 'Show who signed each record of an event'],
      ['mindmesh audit verify --since 7d --backup mindmesh.gz', 'Verify the last 7 days in a backup'],
    ],
    listedBy: 'events',
    load: () => import('./audit-verify.ts'),
  },
  {
    name: 'effects',
    summary: 'List writes to external systems, newest first',
    about:
      'Shows comments, reviews, labels, check runs, pull requests, merges and other writes across the organisation, each with its link.',
    isList: true,
    options: [
      REPOSITORY,
      { name: 'event', type: 'text', value: 'ID', help: 'filter by event id, or a unique prefix or suffix' },
      GENERAL,
      { name: 'since', type: 'text', value: 'TIME', help: 'maximum age, e.g. 2h or 7d', fallback: 'no limit' },
      LIMIT,
      CURSOR,
      ...WATCHABLE_QUERY_OPTIONS,
    ],
    examples: [
      ['mindmesh effects --repository acme/api --since 1d', "List the last day's writes to a repository"],
      ['mindmesh effects --event 72d3162e -o name', 'Print links to the effects of an event'],
    ],
    load: createListLoader(
      'effects',
      async (args) => ({
        ...pickArgs(args, 'repository', 'event'),
        ...parseGeneralFilter(args),
        ...(await parseSince(args)),
      }),
      async () => (await import('./effects-view.ts')).effectsRendering,
    ),
  },
];
