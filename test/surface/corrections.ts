/**
 * A wrong result that was corrected on purpose. The test reports each change; its line is listed here with the reason,
 * for as long as the change exists.
 */
export interface Correction {
  readonly change: string;
  readonly because: string;
}

const SHUT_DOWN = 'gpt-4o-mini answers until 2027-01-14 only';
const PRICED =
  'where no price is set the table of models has it; a price of 0 that is set still means that costs are not counted';

const ALL_PACKAGES =
  'Tests in Python and Go could not run without their packages, and pull requests said that they passed. npm and off mean what they did.';

const RUN_NAMES =
  'Folders and branches that git allows were refused. An older node cannot read a run with such a name; it does once it is upgraded.';

const TASK_LISTS =
  'Tags and subtasks of Task Master could not be run. Only runs that name one have the field, and an older node that ignored it would build another task.';
const REASONING = 'A model that reasoned for more than a minute never answered.';

const TEMPERATURE =
  'Unknown models got a temperature that some reject, and that Google advises against. A configured one is still sent.';

const SWEPT = 'Webhooks that an App sent while no aggregator answered were lost in silence. [] means what it did.';

const OUTLIVES =
  'What had to outlive the retention held it back or was lost. The record is written only while the card of every member says `readsKept`.';

const OWN_IMAGES = 'By default, a build uses the images of its own version, as each release did.';

const QUESTIONS =
  'Nobody could ask a general. An older node would route a question to generals that take it for a webhook, so it must not read one; no such subject or task is given to it.';

export const CORRECTIONS: readonly Correction[] = [
  {
    change: 'logs: schemasOpened: no longer 1',
    because: 'Every release writes layout 2, and migrates a store of layout 1 when it opens it.',
  },
  {
    change: 'frames: log(have).window: removed',
    because: 'Every release sends `batches` too, prefers it to `window`, and accepts a frame without `window`.',
  },
  { change: 'parts: kind: may be question, which older nodes refuse', because: QUESTIONS },
  { change: 'records: asked: is new, and older nodes cannot read it', because: QUESTIONS },
  ...['0.1.0', '0.2.0', '0.3.0', '0.4.0'].flatMap((old) =>
    Object.entries({ 'jobs.image': 'mindmesh-agent', 'jobs.editor.image': 'mindmesh-editor' }).map(([key, image]) => ({
      change: `configuration: ${key}: default "${image}:${old}" is now "${image}:0.6.0"`,
      because: OWN_IMAGES,
    })),
  ),
  ...['0.3.0', '0.4.0'].map((old) => ({
    change: `configuration: sandbox.jobs.helperImage: default "mindmesh:${old}" is now "mindmesh:0.6.0"`,
    because: OWN_IMAGES,
  })),
  { change: 'parts: docs run.tag: is new, and older nodes refuse it', because: TASK_LISTS },
  { change: 'parts: code run.tag: is new, and older nodes refuse it', because: TASK_LISTS },
  { change: 'parts: code run.subtaskId: is new, and older nodes refuse it', because: TASK_LISTS },
  {
    change: 'records: node-forgotten: is new, and older nodes cannot read it',
    because: 'older nodes wait for no node because of what it has, so they have nothing to forget',
  },
  { change: 'records: kept: is new, and older nodes cannot read it', because: OUTLIVES },
  { change: 'records: usage-totals: is new, and older nodes cannot read it', because: OUTLIVES },
  {
    change: 'records: lesson: is new, and older nodes cannot read it',
    because: 'Reviewers repeated what people had refuted. Older nodes review without lessons, as they always did.',
  },
  {
    change: 'records: override: is new, and older nodes cannot read it',
    because: 'The check had no exit. Older nodes ignore an override, so their check stays red or pending as before.',
  },
  {
    change: 'records: outcomes: is new, and older nodes cannot read it',
    because: 'Nobody could see what became of remarks. Only `mindmesh outcomes` reads it, which older builds lack.',
  },
  {
    change: 'frames: backup file: is new, and older nodes cannot read it',
    because: 'A backup with keys lacked those of the org. An older build skips the frame, and restores the rest.',
  },
  { change: 'configuration: defaults.ingest.github.sweep.hooks: removed', because: SWEPT },
  { change: 'configuration: model.timeout: default "60s" is now "15m"', because: REASONING },
  { change: 'configuration: model.providers[].timeout: default "60s" is now "15m"', because: REASONING },
  { change: 'configuration: defaults.model.timeout: "1m" is now "15m"', because: REASONING },
  { change: 'configuration: model.temperature: default 0.7 is now none', because: TEMPERATURE },
  { change: 'configuration: model.providers[].models[].temperature: default 0.7 is now none', because: TEMPERATURE },
  { change: 'configuration: defaults.model.temperature: removed', because: TEMPERATURE },
  { change: 'configuration: model.name: default "gpt-4o-mini" is now none', because: SHUT_DOWN },
  { change: 'configuration: defaults.model.name: "gpt-4o-mini" is now "gpt-6-luna"', because: SHUT_DOWN },
  { change: 'configuration: model.prices.input: default 0 is now none', because: PRICED },
  { change: 'configuration: model.prices.output: default 0 is now none', because: PRICED },
  { change: 'configuration: model.providers[].models[].prices.input: default 0 is now none', because: PRICED },
  { change: 'configuration: model.providers[].models[].prices.output: default 0 is now none', because: PRICED },
  { change: 'configuration: defaults.model.prices.input: removed', because: PRICED },
  { change: 'configuration: defaults.model.prices.output: removed', because: PRICED },
  { change: 'configuration: sandbox.packages: default "npm" is now "on"', because: ALL_PACKAGES },
  { change: 'configuration: defaults.sandbox.packages: "npm" is now "on"', because: ALL_PACKAGES },
  {
    change: String.raw`parts: docs run.workingDirectory: pattern ^(\.|\.?[\w@+=~-][\w.@+=~-]*(\/\.?[\w@+=~-][\w.@+=~-]*)*)$ is now ^(\.|\.?[\p{L}\p{M}\p{N}_@+=~-][\p{L}\p{M}\p{N}_.@+=~ -]*(\/\.?[\p{L}\p{M}\p{N}_@+=~-][\p{L}\p{M}\p{N}_.@+=~ -]*)*)$`,
    because: RUN_NAMES,
  },
  {
    change: String.raw`parts: docs run.sourceBranch: pattern ^\w[\w+=#@-]*(\.[\w+=#@-]+)*(\/[\w+=#@-]+(\.[\w+=#@-]+)*)*$ is now ^[\p{L}\p{N}_][\p{L}\p{M}\p{N}_+=#@-]*(\.[\p{L}\p{M}\p{N}_+=#@-]+)*(\/[\p{L}\p{M}\p{N}_+=#@-]+(\.[\p{L}\p{M}\p{N}_+=#@-]+)*)*$`,
    because: RUN_NAMES,
  },
  {
    change: String.raw`parts: code run.docsProjectDirectory: pattern ^(\.|\.?[\w@+=~-][\w.@+=~-]*(\/\.?[\w@+=~-][\w.@+=~-]*)*)$ is now ^(\.|\.?[\p{L}\p{M}\p{N}_@+=~-][\p{L}\p{M}\p{N}_.@+=~ -]*(\/\.?[\p{L}\p{M}\p{N}_@+=~-][\p{L}\p{M}\p{N}_.@+=~ -]*)*)$`,
    because: RUN_NAMES,
  },
  {
    change: String.raw`parts: code run.docsBranch: pattern ^\w[\w+=#@-]*(\.[\w+=#@-]+)*(\/[\w+=#@-]+(\.[\w+=#@-]+)*)*$ is now ^[\p{L}\p{N}_][\p{L}\p{M}\p{N}_+=#@-]*(\.[\p{L}\p{M}\p{N}_+=#@-]+)*(\/[\p{L}\p{M}\p{N}_+=#@-]+(\.[\p{L}\p{M}\p{N}_+=#@-]+)*)*$`,
    because: RUN_NAMES,
  },
  {
    change: String.raw`parts: code run.targetBranch: pattern ^\w[\w+=#@-]*(\.[\w+=#@-]+)*(\/[\w+=#@-]+(\.[\w+=#@-]+)*)*$ is now ^[\p{L}\p{N}_][\p{L}\p{M}\p{N}_+=#@-]*(\.[\p{L}\p{M}\p{N}_+=#@-]+)*(\/[\p{L}\p{M}\p{N}_+=#@-]+(\.[\p{L}\p{M}\p{N}_+=#@-]+)*)*$`,
    because: RUN_NAMES,
  },
  {
    change: String.raw`parts: code run.workingDirectory: pattern ^(\.|\.?[\w@+=~-][\w.@+=~-]*(\/\.?[\w@+=~-][\w.@+=~-]*)*)$ is now ^(\.|\.?[\p{L}\p{M}\p{N}_@+=~-][\p{L}\p{M}\p{N}_.@+=~ -]*(\/\.?[\p{L}\p{M}\p{N}_@+=~-][\p{L}\p{M}\p{N}_.@+=~ -]*)*)$`,
    because: RUN_NAMES,
  },
  {
    change: 'commands: join.operand 1: string is now list',
    because:
      'The shell splits a wrapped invite, and the error repeated a part of the secret. One operand means what it did.',
  },
];
