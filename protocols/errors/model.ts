import type { ErrorEntry } from './entry.ts';

export const MODEL_ERRORS = {
  'model-unavailable': {
    retryable: true,
    http: 503,
    text: 'the model {model} is unavailable: {problem}',
    fix: 'Work that needs a model waits and resumes automatically. If this lasts, check the address (OPENAI_BASE_URL) and the provider’s status page.',
  },
  'model-refused': {
    retryable: false,
    http: 502,
    text: 'the model {model} refused the request: {problem}',
    fix: 'Work continues with offline-rules, or ends. Check the key (OPENAI_API_KEY), the model’s name and the account at the provider.',
  },
  'model-nonsense': {
    retryable: true,
    http: 502,
    text: 'the answer of the model {model} is unusable: {problem}',
    fix: 'Work continues with offline-rules. Use a model that supports json_schema.',
  },
  'model-cut': {
    retryable: false,
    http: 502,
    text: 'the answer of the model {model} does not fit into {limit} tokens, reasoning included',
    fix: 'Work continues with offline-rules, or ends. Raise maxTokens up to what the model allows, or ask for less at once.',
  },
  'run-token-refused': {
    retryable: false,
    http: 401,
    text: 'the model gateway rejected the token: {problem}',
    fix: 'Only the agent of an active run is served, with the token that its job was given.',
  },
  'repository-refused': {
    retryable: false,
    http: 403,
    text: 'this run has no token for the repository {url}: it works with {named}',
    fix: 'Name the repository when you start the run: `mindmesh task code --repository-url … --repo …`.',
  },
  'model-unknown': {
    retryable: false,
    http: 404,
    text: 'the model {model} is not available over {path}: {problem}',
    fix: 'Name a configured model in jobs.model or for the run, add this one to model.providers, or choose an agent that speaks the provider’s API (jobs.agent).',
  },
  'budget-exceeded': {
    retryable: false,
    http: 429,
    text: 'the budget of {whose} does not allow this model call: {left} of {limit} are left for the {period}, and the call may take {wanted}',
    fix: 'Work continues with offline-rules, or in the next {period} (UTC). To continue sooner, raise {key} on the nodes that offer the general; `mindmesh usage` shows what was spent.',
  },
  'session-over-budget': {
    retryable: false,
    http: 429,
    text: 'a session of {general} may use {limit} tokens: {used} are spent, and the next call may take {wanted}',
    fix: 'Raise budget.tokens in the manifest of the general (docs/generals.md), then run `mindmesh dlq retry EVENT`: the session continues where it stopped.',
  },
  'budget-too-small': {
    retryable: false,
    http: 429,
    text: 'the budget of {whose} can never allow this model call: it may take {wanted}, and the limit is {limit} a {period}',
    fix: 'Work continues with offline-rules, or ends. Raise {key} on the nodes that offer the general, or use a model that costs less or answers shorter (maxTokens).',
  },
} as const satisfies Record<string, ErrorEntry>;
