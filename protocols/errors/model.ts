import type { ErrorEntry } from './entry.ts';

export const MODEL_ERRORS = {
  'model-unavailable': {
    retryable: true,
    http: 503,
    text: 'the model {model} is unavailable: {problem}',
    fix: 'Tasks that need the model wait and resume automatically. If this persists, check the provider’s URL (model.baseUrl or OPENAI_BASE_URL) and its status page.',
  },
  'model-refused': {
    retryable: false,
    http: 502,
    text: 'the model {model} rejected the request: {problem}',
    fix: 'Check the API key, the model name and your account with the provider. `mindmesh config view` shows where a node reads its key.',
  },
  'model-nonsense': {
    retryable: true,
    http: 502,
    text: 'the answer of the model {model} is unusable: {problem}',
    fix: 'If this happens often, set model.name to a model that supports structured output (json_schema).',
  },
  'model-cut': {
    retryable: false,
    http: 502,
    text: 'the answer of the model {model} exceeded the limit of {limit} tokens, including reasoning',
    fix: 'Raise model.maxTokens up to the model’s limit, or split the change into smaller ones.',
  },
  'run-token-refused': {
    retryable: false,
    http: 401,
    text: 'the model gateway rejected the token: {problem}',
    fix: 'Use the token that was issued to the job. It is valid only while the run is active.',
  },
  'repository-refused': {
    retryable: false,
    http: 403,
    text: 'this run has no token for the repository {url}: it only has access to {named}',
    fix: 'Specify the repository when you start the run: `mindmesh task code --repository-url … --repo …`.',
  },
  'model-unknown': {
    retryable: false,
    http: 404,
    text: 'the model {model} is not available through the endpoint {path}: {problem}',
    fix: 'Set a configured model in jobs.model or for the run, add this model to model.providers, or choose an agent that supports the provider’s API (jobs.agent).',
  },
  'budget-exceeded': {
    retryable: false,
    http: 429,
    text: 'the budget of {whose} is too low for this model call: {left} of {limit} are left for the {period}, and the call may use {wanted}',
    fix: 'Postponed tasks resume when the next {period} starts (UTC). To continue sooner, raise {key}, and restart the nodes that set it. Run `mindmesh dlq retry EVENT` for a dead letter. `mindmesh usage` shows what was spent.',
  },
  'allowance-spent': {
    retryable: false,
    http: 429,
    text: 'the daily allowance of {whose} is too low for this model call: {left} of {limit} are left, and the call may use {wanted}',
    fix: 'The allowance is renewed at midnight UTC. On a pull request, a maintainer can comment `/mindmesh review` to start the review now. To allow more, raise {key} and restart the node.',
  },
  'session-over-budget': {
    retryable: false,
    http: 429,
    text: 'a session of {general} reached its limit of {limit} tokens: {used} are used, and the next call may use {wanted}',
    fix: 'Raise budget.tokens in the general’s manifest (docs/generals.md), then run `mindmesh dlq retry EVENT`. The session resumes where it stopped. `mindmesh dlq ls` shows the EVENT.',
  },
  'budget-too-small': {
    retryable: false,
    http: 429,
    text: 'this model call exceeds the whole budget of {whose}: the call may use {wanted}, and the limit is {limit} per {period}',
    fix: 'Raise {key}, use a cheaper model, or lower model.maxTokens.',
  },
} as const satisfies Record<string, ErrorEntry>;
