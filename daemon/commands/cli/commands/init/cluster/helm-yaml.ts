import { type Document, type Node, parseDocument, visit } from 'yaml';
import { isObject } from '#lib/json.ts';
import { stripClosingDashes } from '#protocols/settings/document.ts';
import { normalizeNewlines } from '#protocols/settings/text.ts';
import { describeYamlError } from '#protocols/settings/yaml-errors.ts';
import type { YamlReader } from '../edit-yaml.ts';

/** Helm reads the YAML 1.1 of Go's library, and passes it through JSON, where each number is a float. */
export const HELM_READER: YamlReader = {
  read: (text) => {
    try {
      return parseValues(text);
    } catch {
      return undefined;
    }
  },
  normalize: (values) => values,
  isText: (word) => readWord(word) === word,
};

/** Whether a file has only comments. */
export function isBlank(text: string): boolean {
  return text.split(/[\r\n]/).every((line) => /^(---)?\s*(#.*)?$/.test(line));
}

/** Returns the values of a file as Helm reads them. @throws Error if the YAML is invalid */
export function parseValues(text: string): unknown {
  return toValues(parseAsHelm(text));
}

export function parseAsHelm(content: string): Document {
  const text = stripClosingDashes(normalizeNewlines(content));
  const document = parseDocument(text, { schema: 'core', merge: false, logLevel: 'error' });
  const [error] = document.errors;
  const line = error?.linePos?.[0].line ?? 1;
  if (error) throw new Error(`line ${line} ${describeYamlError(error, text.split('\n')[line - 1] ?? '')}`);
  visit(document, {
    Scalar: (_, node) => {
      if (node.type === 'PLAIN' && !node.tag && node.value !== null) node.value = readWord(node.source ?? '');
    },
  });
  return document;
}

/** Resolves aliases and merges. In Helm, a merge overrides the keys before it. */
export function toValues(document: Document, node: Node | null = document.contents): unknown {
  return JSON.parse(JSON.stringify(node?.toJS(document) ?? null), (_, value: unknown) => {
    if (!isObject(value)) return value;
    const parts = Object.entries(value).flatMap(([key, each]) =>
      key === '<<' ? [each].flat().reverse() : { [key]: each },
    );
    return Object.assign({}, ...parts);
  });
}

/** Reads a scalar without quotes. Unlike in YAML 1.1, dates and numbers like 1:30 are strings. */
function readWord(word: string): unknown {
  if (/^([yY]|[yY]es|YES|[tT]rue|TRUE|[oO]n|ON)$/.test(word)) return true;
  if (/^([nN]o?|NO|[fF]alse|FALSE|[oO]ff|OFF)$/.test(word)) return false;
  // After a leading dot, Go accepts an underscore only between digits.
  const digits = word.replaceAll(/^[-+\d]/.test(word) ? /_/g : /(?<=\d)_(?=\d)/g, '').replace(/^[-+]/, '');
  if (!/^(0x[\da-f]+|0o[0-7]+|0b[01]+|(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?)$/i.test(digits)) return word;
  const number = Number(digits.replace(/^0(?=[0-7]+$)/, '0o'));
  if (!Number.isFinite(number)) return word;
  return word.startsWith('-') ? -number : number;
}
