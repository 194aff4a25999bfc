import { CODE_REVIEWER, findAddedLine, findGeneral } from './coverage.ts';
import { joinMessages, type ModelRequest } from './model-request.ts';

interface JsonSchema {
  readonly type?: string | readonly string[];
  readonly anyOf?: readonly JsonSchema[];
  readonly enum?: readonly unknown[];
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly items?: JsonSchema;
}

export const DEFECT = { title: 'An empty value is not handled', detail: 'It fails when the value is empty.' } as const;

/** Answers a general in the form that it asks for. With `findsDefect`, the code reviewer gets one finding. */
export function answerGeneral(request: ModelRequest, findsDefect: boolean): string {
  const prompt = joinMessages(request.messages);
  const place = findsDefect && findGeneral(prompt) === CODE_REVIEWER ? findAddedLine(prompt) : undefined;
  return buildAnswer(request, place === undefined ? [] : [{ ...DEFECT, severity: 'high', ...place }]);
}

/** Returns the smallest answer of the requested form, with these findings and other fields if the form has them. */
export function buildAnswer(
  request: Pick<ModelRequest, 'schema'>,
  findings: readonly object[],
  fields: object = {},
): string {
  const schema = (request.schema ?? {}) as JsonSchema;
  const { properties = {} } = schema;
  const least = Object(buildLeastValue(properties.findings?.items ?? {}));
  const given = { ...fields, findings: findings.map((finding) => ({ ...least, ...finding })) };
  const known = Object.entries(given).filter(([name]) => name in properties);
  return JSON.stringify({ ...Object(buildLeastValue(schema)), ...Object.fromEntries(known) });
}

/** Leaves out whatever may be left out. */
function buildLeastValue({ type, anyOf = [], enum: values, properties = {} }: JsonSchema): unknown {
  const types = [type, ...anyOf.map((each) => each.type)].flat();
  if (types.includes('null')) return null;
  if (anyOf[0] !== undefined) return buildLeastValue(anyOf[0]);
  if (values !== undefined) return values[0];
  if (type === 'object') {
    return Object.fromEntries(Object.entries(properties).map(([name, each]) => [name, buildLeastValue(each)]));
  }
  return { array: [], string: 'Read.', number: 0.9, integer: 1, boolean: true }[String(type)];
}
