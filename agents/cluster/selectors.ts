import { readObject, readObjects, readPairs, readText, readTexts } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { joinParts } from '../context/tools/node-tool.ts';
import { narrowByLabels, readLabels } from './lookups.ts';

/** https://kubernetes.io/docs/concepts/overview/working-with-objects/labels/#label-selectors */

/** Returns a LabelSelector in the syntax of queries. An empty one selects everything. */
export function formatSelector(selector: JsonObject): string {
  const expressions = readObjects(selector, 'matchExpressions').map((expression) => {
    const [key, operator] = [readText(expression, 'key'), readText(expression, 'operator')];
    if (operator === 'Exists') return key;
    if (operator === 'DoesNotExist') return `!${key}`;
    return `${key} ${operator.toLowerCase()} (${readTexts(expression, 'values').join(',')})`;
  });
  return joinParts([readPairs(selector, 'matchLabels'), ...expressions], ',');
}

export function selectObjects(objects: readonly JsonObject[], selector: JsonObject): JsonObject[] {
  const matchLabels = readObject(selector, 'matchLabels');
  const requirements = [
    ...Object.entries(matchLabels).map(([key, value]) => ({
      key,
      operator: 'In',
      values: [value],
    })),
    ...readObjects(selector, 'matchExpressions').map((expression) => ({
      key: readText(expression, 'key'),
      operator: readText(expression, 'operator'),
      values: readTexts(expression, 'values') as readonly unknown[],
    })),
  ];
  return narrowByLabels(objects, matchLabels).filter((object) => {
    const labels = readLabels(object);
    return requirements.every(({ key, operator, values }) =>
      operator === 'In' || operator === 'NotIn'
        ? values.includes(labels[key]) === (operator === 'In')
        : Object.hasOwn(labels, key) === (operator === 'Exists'),
    );
  });
}
