import { parseArgs } from 'node:util';
import { NEWEST_RELEASE, type Release } from '../scripts/rigs/surface/releases.ts';
import { VARIANTS, type Variant } from './ingest/ours.ts';
import { InputError } from './reviews/input-error.ts';

/** All command-line options; each case uses those that apply to it. */
export interface BenchOptions {
  readonly json: boolean;
  readonly write: boolean;
  readonly rounds: number;
  readonly seconds: number;
  readonly warmup: number;
  readonly connections: readonly number[];
  readonly variants: readonly Variant[];
  readonly inFlight: readonly number[];
  readonly records: number;
  readonly nodes: number;
  /** 0: the default of the case. */
  readonly events: number;
  readonly keepSeconds: number;
  readonly minutes: number;
  /** Selects features by name and interface. */
  readonly only: RegExp;
  readonly profileDir?: string;
  /** A release that runs as a peer. */
  readonly against?: Release;
  /** At least one. */
  readonly repos: readonly string[];
  readonly at: string;
  readonly commits: number;
  readonly embeddings: { readonly baseUrl: string; readonly model: string } | undefined;
  readonly reviews: {
    readonly pullsFile: string | undefined;
    readonly contextTokens: number | undefined;
    readonly generals: readonly string[] | undefined;
    readonly modelUrl: string | undefined;
    readonly modelName: string | undefined;
    readonly findsDefect: boolean;
    readonly prAgentPath: string | undefined;
  };
  /** Called with each line of progress. */
  readonly tell: (line: string) => void;
}

export const OPTIONS_HELP = `  --json                      the report as one line at the end
  --write                     keep the report in bench/results.json and update docs/performance.md and bench/README.md
  --rounds N --seconds S --warmup S     default 5 rounds of 4 s after 5 s
  --connections 1,16,64 --variants ${VARIANTS.join(',')}     ingest
  --in-flight 1,64            dispatch
  --against RELEASE           agents, dispatch, fan-out, footprint, fortnight, incidents, ingest, latency: also runs
                              the newest release, ${NEWEST_RELEASE}
  --profile DIR               agents, backlog, dispatch, catch-up, growth, latency, runs: processor profiles of our processes; soak: heap snapshots
  --records N                 catch-up, default 100000
  --only REGEX                growth: the features whose name or interface matches
  --nodes N                   fan-out, default 30
  --events N                  latency (default 1000), runs (default 200), fan-out (default 100), soak (default 7200), dashboard (default 10000), filters (default 1000, and ten times as many), backlog (default 2000, and ten times as many), logs (lines, default 500000), fortnight (the first acts, default all)
  --repo PATH --at COMMIT --commits N     retrieval: a repository (default: this one), so many commits back (default 400) from one (default HEAD)
  --embeddings-url URL --model NAME     retrieval: also searches by meaning, with this server
  --keep-seconds S --minutes M     soak: how long settled events are kept, default 600; over how long the events are
                              spread, default two a second
  --pulls FILE --repo PATH    reviews: lines of [NAME [ORIGIN]] BASE HEAD, at most 200, and the repositories that have
                              these commits (--repo may be repeated). Exits with 1 if a changed line reaches no model
  --context TOKENS            reviews: the context of the model; default: that of the default models
  --generals code-review,security --minutes M     reviews: default those of the default routes; 15 for each pull request
  --no-findings               reviews: the scripted model finds nothing; default: one defect in each pull request
  --pr-agent PATH             reviews: also measures this program of PR-Agent; only without a network
  --model-url URL --model NAME     reviews: asks a local server with chat completions, and prints its answers and what
                              the pull request shows`;

/** @throws TypeError for an unknown option, InputError for an unknown release */
export function parseOptions(args: readonly string[]): { readonly names: readonly string[]; options: BenchOptions } {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      json: { type: 'boolean', default: false },
      write: { type: 'boolean', default: false },
      rounds: { type: 'string', default: '5' },
      seconds: { type: 'string', default: '4' },
      warmup: { type: 'string', default: '5' },
      connections: { type: 'string', default: '1,16,64' },
      variants: { type: 'string', default: VARIANTS.join(',') },
      'in-flight': { type: 'string', default: '1,64' },
      records: { type: 'string', default: '100000' },
      nodes: { type: 'string', default: '30' },
      events: { type: 'string', default: '0' },
      'keep-seconds': { type: 'string', default: '600' },
      minutes: { type: 'string', default: 'Infinity' },
      only: { type: 'string', default: '' },
      profile: { type: 'string' },
      against: { type: 'string' },
      repo: { type: 'string', multiple: true, default: ['.'] },
      at: { type: 'string', default: 'HEAD' },
      commits: { type: 'string', default: '400' },
      'embeddings-url': { type: 'string' },
      pulls: { type: 'string' },
      context: { type: 'string' },
      generals: { type: 'string' },
      'model-url': { type: 'string' },
      model: { type: 'string' },
      'no-findings': { type: 'boolean', default: false },
      'pr-agent': { type: 'string' },
    },
  });
  const wanted = values.variants.split(',');
  const embeddingsUrl = values['embeddings-url'];
  const options = {
    json: values.json,
    write: values.write,
    rounds: Number(values.rounds),
    seconds: Number(values.seconds),
    warmup: Number(values.warmup),
    connections: values.connections.split(',').map(Number),
    variants: VARIANTS.filter((variant) => wanted.includes(variant)),
    inFlight: values['in-flight'].split(',').map(Number),
    records: Number(values.records),
    nodes: Number(values.nodes),
    events: Number(values.events),
    keepSeconds: Number(values['keep-seconds']),
    minutes: Number(values.minutes),
    only: new RegExp(values.only),
    repos: values.repo,
    at: values.at,
    commits: Number(values.commits),
    embeddings: embeddingsUrl === undefined ? undefined : { baseUrl: embeddingsUrl, model: values.model ?? 'local' },
    reviews: {
      pullsFile: values.pulls,
      contextTokens: values.context === undefined ? undefined : Number(values.context),
      generals: values.generals?.split(','),
      modelUrl: values['model-url']?.replace(/\/$/, ''),
      modelName: values.model,
      findsDefect: !values['no-findings'],
      prAgentPath: values['pr-agent'],
    },
    profileDir: values.profile,
    against: values.against === undefined ? undefined : parseRelease(values.against),
    tell: (line: string) => console.error(line),
  };
  return { names: positionals, options };
}

export function parseRelease(text: string): Release {
  if (text !== NEWEST_RELEASE) throw new InputError(`--against takes the newest release, ${NEWEST_RELEASE}`);
  return text;
}
