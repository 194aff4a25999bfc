import { REVIEWER_MODES } from '#protocols/work/review-team.ts';
import type { Option } from '../../command.ts';

/** Options of the commands that review without a node. */

export const MODEL_OPTIONS: readonly Option[] = [
  { name: 'model', type: 'text', value: 'NAME', help: 'model name' },
  { name: 'model-url', type: 'text', value: 'URL', help: 'URL of an OpenAI-compatible server' },
];

export const REVIEWER_OPTIONS: readonly Option[] = [
  {
    name: 'reviewers',
    type: 'text',
    choices: REVIEWER_MODES,
    help: 'one: the code reviewer, and specialists as needed; all: all five reviewers',
    fallback: 'routing.reviewers, or one',
  },
  {
    name: 'general',
    type: 'list',
    value: 'NAME',
    help: 'general to review with',
    fallback: 'the generals that review a new pull request',
  },
  ...MODEL_OPTIONS,
];

export const REVIEW_CONFIG: Option = {
  name: 'config',
  type: 'text',
  value: 'FILE',
  help: 'configuration file',
  fallback: 'none',
};
