import type { ErrorEntry } from './entry.ts';

export const MODEL_ERRORS = {
  'model-unavailable': {
    retryable: true,
    http: 503,
    text: 'the model {model} is unavailable: {problem}',
    fix: 'Work that needs a model waits and resumes automatically. If this persists, check the address (OPENAI_BASE_URL) and the provider’s status page.',
  },
  'model-refused': {
    retryable: false,
    http: 502,
    text: 'the model {model} refused the request: {problem}',
    fix: 'The task falls back to offline-rules, or fails. Check the key (OPENAI_API_KEY), the model’s name and the account at the provider.',
  },
  'model-nonsense': {
    retryable: true,
    http: 502,
    text: 'the answer of the model {model} is unusable: {problem}',
    fix: 'The task falls back to offline-rules. Use a model that supports json_schema.',
  },
  'model-cut': {
    retryable: false,
    http: 502,
    text: 'the answer of the model {model} does not fit into {limit} tokens, reasoning included',
    fix: 'The task falls back to offline-rules, or fails. Raise maxTokens up to the limit of the model, or split the request.',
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
    text: 'the model {model} is not available over {path}: {problem}',
    fix: 'Set a configured model in jobs.model or for the run, add this one to model.providers, or choose an agent that supports the provider’s API (jobs.agent).',
  },
  'budget-exceeded': {
    retryable: false,
    http: 429,
    text: 'the budget of {whose} does not allow this model call: {left} of {limit} are left for the {period}, and the call may take {wanted}',
    fix: 'The task falls back to offline-rules, or resumes in the next {period} (UTC). To continue sooner, raise {key} on the nodes that offer the general; `mindmesh usage` shows what was spent.',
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
    fix: 'The task falls back to offline-rules, or fails. Raise {key} on the nodes that offer the general, use a cheaper model, or lower maxTokens.',
  },
} as const satisfies Record<string, ErrorEntry>;
