import { isJson, type Json, LabProblem, textOf } from './router.ts';

const MAX_BODY_CHARS = 65_536;
const MAX_SUMMARY_BYTES = 65_535;
const MAX_DESCRIPTION_CHARS = 140;

/** Gap: `emulate` accepts texts of any length. @throws LabProblem 422 */
export function refuseLongTexts(path: string, body: Json): void {
  const comments = Array.isArray(body.comments) ? body.comments.filter(isJson) : [];
  if ([body, ...comments].some((each) => charsOf(each.body) > MAX_BODY_CHARS)) {
    throw invalid('body', `body is too long (maximum is ${MAX_BODY_CHARS} characters)`);
  }
  if (isJson(body.output) && Buffer.byteLength(textOf(body.output.summary)) > MAX_SUMMARY_BYTES) {
    throw invalid('summary', `summary exceeds a maximum bytesize of ${MAX_SUMMARY_BYTES}`);
  }
  if (!/^\/repos\/[^/]+\/[^/]+\/statuses\//.test(path)) return;
  if (charsOf(body.description) > MAX_DESCRIPTION_CHARS) {
    throw invalid('description', `description is too long (maximum is ${MAX_DESCRIPTION_CHARS} characters)`);
  }
  if (/[\u{10000}-\u{10FFFF}]/u.test(textOf(body.description))) {
    throw invalid('description', "description doesn't accept 4-byte Unicode");
  }
}

function charsOf(text: unknown): number {
  return [...textOf(text)].length;
}

function invalid(field: string, message: string): LabProblem {
  return new LabProblem(422, 'Validation Failed', [{ code: 'custom', field, message }]);
}
