import type { DiagnosisView } from '../../../protocols/api/diagnosis.ts';
import type { Fields } from './fields.ts';

export const DIAGNOSIS_FIELDS: Fields<DiagnosisView> = {
  state: '`complete`, or `partial` if something was not read or the model did not finish.',
  context: 'The context of the kubeconfig.',
  scope: 'What was read, in words.',
  leads:
    'Each lead has `isStrong`, `object` (such as `Deployment shop/orders`), `title`, a list of `evidence`, and `command`.',
  omitted: 'The number of further leads. At most 100 are listed, of which at most 10 are weak.',
  examined: 'The list of `kinds`, and the numbers of `objects` and `logs` that were examined.',
  skipped: 'What was not examined, and no lead needs. It never makes the result `partial`.',
  unread: 'What could not be read, and why. It makes the result `partial`.',
  diagnosis:
    'Present if a model answered: `summary`, `findings` (`severity`, `title`, `detail`, `where`), `recommendations`, and `confidence` from 0 to 1.',
  problem: 'Why a requested diagnosis is missing or incomplete.',
  fix: 'What to do about the `problem`.',
  usage:
    'Present if a model was asked: `calls`, `promptTokens`, `completionTokens`, `costUsd`, `models`, and those that are `unpriced`.',
};
