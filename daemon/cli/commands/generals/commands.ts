import { USAGE_GROUPS } from '../../../../protocols/api/usage.ts';
import { isOn, textOf } from '../../args.ts';
import type { Command } from '../../command.ts';
import {
  ASKS_DAEMON,
  CONFIG_FILE,
  CURSOR,
  GENERAL,
  LIMIT,
  OUTPUT,
  REPOSITORY,
  UNLOCK,
  WATCHES_DAEMON,
} from '../options.ts';
import { generalOf, given, sinceOf } from '../requests.ts';
import { list, view } from '../view-command.ts';

const loadAudit = list(
  'audit',
  async (args) => ({ ...given(args, 'subject'), ...generalOf(args), ...(await sinceOf(args)) }),
  async () => (await import('../../views/audit.ts')).auditRendering,
);

/** What agents did and cost, and the generals themselves. */
export const AGENTS_COMMANDS: readonly Command[] = [
  {
    name: 'usage',
    summary: 'show model usage: calls, tokens and cost',
    about:
      'Covers the whole organisation. Tokens are counted by the providers; the cost follows the prices in the configuration. See docs/models.md.',
    options: [
      { name: 'by', type: 'text', choices: USAGE_GROUPS, value: 'WHAT', help: 'group by', fallback: 'general' },
      { name: 'since', type: 'text', value: 'DAY', help: 'first day (UTC), or how far back to look', fallback: '30d' },
      ...WATCHES_DAEMON,
    ],
    examples: [
      ['mindmesh usage', 'per general, over the last thirty days'],
      ['mindmesh usage --by day --since 7d', 'each of the last seven days'],
    ],
    load: () => import('./usage.ts'),
  },
  {
    name: 'audit',
    summary: 'list what agents did and decided',
    about:
      'Shows tool calls, refused tools, plans and trials of the whole organisation, newest last, without secrets. -o json shows the full input and output.',
    operands: [{ name: 'subject', help: 'issue or pull request, e.g. acme/api#7; default: all' }],
    options: [
      GENERAL,
      { name: 'since', type: 'text', value: 'TIME', help: 'how far back to look', fallback: '24h' },
      LIMIT,
      CURSOR,
      { name: 'follow', type: 'switch', help: 'write each action as a line of JSON, until ctrl-C' },
      {
        name: 'cursor-file',
        type: 'text',
        value: 'FILE',
        help: 'with --follow: keep the position here, and resume from it',
      },
      ...WATCHES_DAEMON,
    ],
    examples: [
      ['mindmesh audit acme/api#7', 'what agents did about the pull request since yesterday'],
      ['mindmesh audit --follow --cursor-file audit.cursor >> audit.jsonl', 'every action, for a log store'],
    ],
    load: async () => ({
      run: async (args, ...rest) => {
        const isFollowed = isOn(args, 'follow') || textOf(args, 'cursor-file') !== undefined;
        return (await (isFollowed ? import('./audit-follow.ts') : loadAudit())).run(args, ...rest);
      },
    }),
  },
  {
    name: 'audit verify',
    summary: 'check the signatures of what a node has stored',
    about:
      'Checks each record against the signed log of its node, and the answers and requests of other organisations against their keys in orgs.yaml. Exits with 1 unless every part is verified. --data-dir and --backup need no daemon.',
    operands: [{ name: 'event', help: 'event, or the beginning or end of its id; default: all since --since' }],
    options: [
      { name: 'since', type: 'text', value: 'TIME', help: 'how far back to look', fallback: '24h' },
      { name: 'data-dir', type: 'text', value: 'DIR', help: 'check the data directory of a stopped node' },
      { name: 'backup', type: 'text', value: 'FILE', help: 'check a backup' },
      ...UNLOCK,
      ...ASKS_DAEMON,
    ],
    examples: [
      ['mindmesh audit verify 72d3162e', 'who signed each part of the story of one event'],
      ['mindmesh audit verify --since 7d --backup mindmesh.gz', 'a week in a backup'],
    ],
    listedBy: 'events',
    load: () => import('./audit-verify.ts'),
  },
  {
    name: 'effects',
    summary: 'list what the mesh wrote outside, newest first',
    about:
      'Shows comments, reviews, labels, check runs, pull requests, merges and the like of the whole organisation, each with its link.',
    options: [
      REPOSITORY,
      { name: 'event', type: 'text', value: 'ID', help: 'only for this event: its id, or the beginning or end of it' },
      GENERAL,
      { name: 'since', type: 'text', value: 'TIME', help: 'how far back to look', fallback: 'as far as is known' },
      LIMIT,
      CURSOR,
      ...WATCHES_DAEMON,
    ],
    examples: [
      ['mindmesh effects --repository acme/api --since 1d', 'what one repository got since yesterday'],
      ['mindmesh effects --event 72d3162e -o name', 'links to what came of one event'],
    ],
    load: list(
      'effects',
      async (args) => ({ ...given(args, 'repository', 'event'), ...generalOf(args), ...(await sinceOf(args)) }),
      async () => (await import('../../views/effects.ts')).effectsRendering,
    ),
  },
  {
    name: 'generals',
    summary: 'list the generals of every cluster, and how busy they are',
    options: WATCHES_DAEMON,
    load: view(
      (client) => client.generals(),
      async () => (await import('../../views/generals.ts')).generalsRendering,
    ),
  },
  {
    name: 'generals new',
    summary: 'create the folder of a custom general, which works at once',
    operands: [{ name: 'called', help: 'name: small letters, digits and -, e.g. billing-general', required: true }],
    options: [
      {
        name: 'dir',
        type: 'text',
        value: 'DIR',
        help: 'folder of your custom generals; default: the configured one',
      },
      ...OUTPUT,
      CONFIG_FILE,
    ],
    examples: [['mindmesh generals new billing-general --dir generals', 'writes generals/billing-general']],
    load: () => import('./new.ts'),
  },
  {
    name: 'generals eval',
    summary: 'evaluate generals on the labelled cases in their folders',
    about:
      'Uses the configured model, or the rules if there is none. No daemon is needed and nothing is published. Exits with 1 if a general misses the pass mark in its eval.json.',
    operands: [{ name: 'which', help: 'generals; default: all that have cases', many: true }],
    options: [
      { name: 'rules', type: 'switch', help: 'use the rules even if a model is configured' },
      ...OUTPUT,
      CONFIG_FILE,
    ],
    takesConfig: true,
    listedBy: 'generals',
    load: () => import('./eval.ts'),
  },
];
