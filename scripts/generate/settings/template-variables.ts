import type { buildPromptContext } from '../../../agents/context/prompts/prompt.ts';
import { inlineCode, renderTable } from '../../../daemon/node/config/markdown.ts';

/** Only the built-in templates use these. The manual omits them, because it promises every name that it shows. */
type InternalVariable = 'leads' | 'labels' | 'lines' | 'data' | 'payload' | 'boundary';
type Variable = Exclude<keyof ReturnType<typeof buildPromptContext>, InternalVariable> | 'base';

const VARIABLES: Readonly<Record<Variable, string>> = {
  general: '`name`, `title`, `specialisations`',
  node: '`org`, `cluster`',
  event:
    '`kind`, `severity`, `actortype`, and `hops` (how many actions of mindmesh in a row led to the event). `authored` names the text that the event is about (comment, review, pull request, issue or empty), and `authorassociation` is the relation of that text’s author to the repository. `firing` is true for a firing alert.',
  about: 'flags that say what the event is about: `change`, `push`, `issue`, `run`, `release`, `alert` and `other`',
  manifest: 'the manifest',
  tools: 'the tools available for this event',
  files: 'whether `read_file` is available',
  kubernetes: 'whether a Kubernetes tool is available',
  metrics: 'whether a Prometheus tool is available',
  code: 'whether a code tool is available',
  diff: 'whether the diff follows the user prompt',
  review: 'whether the task reviews an open pull request',
  oneReviewer: 'whether the code reviewer reads a change before the specialists do (`routing.reviewers: one`)',
  specialists: 'in that code reviewer’s prompt, the generals that it may call in',
  reply: 'whether the summary is posted as a [reply](docs/generals.md#output-types)',
  command: 'the `when.command` that started a Markdown general, or empty',
  shared: 'whether the prompt is the one that the built-in reviewers share; always false in your own templates',
  chat: 'whether the answer goes to [chat channels](docs/generals.md#chat-output)',
  proposal: 'whether the answer [proposes an issue](docs/automations.md#proposals)',
  brief: 'whether the developer is to build the proposed issue',
  campaign: 'whether the task is about a whole repository',
  lent: 'whether a [partner](docs/organisations.md) sent the event. In that case, do not rely on `event.actortype` and `event.authorassociation`.',
  followUp: 'whether a question continues a conversation, which the payload then quotes as `earlier`',
  base: 'in `prompt.hbs`, the prompt that the other templates have built',
};

export function renderTemplateVariables(): string {
  const rows = Object.entries(VARIABLES).map(([name, content]) => [inlineCode(name), content]);
  return renderTable(['Variable', 'Content'], rows);
}
