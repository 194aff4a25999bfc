import { parseXml as parse, XmlElement, XmlError, XmlText } from '@rgrove/parse-xml';

export type Xml = XmlElement | undefined;

/** The tree takes many times the memory of its text. */
const MAX_XML_CHARS = 2_000_000;

/** Safe for untrusted text: entities other than those of XML itself stay as they are, and no DTD is read. */
export function parseXml(text = ''): { readonly root?: XmlElement; readonly invalidLine?: number } {
  try {
    return { root: parse(text.slice(0, MAX_XML_CHARS), { ignoreUndefinedEntities: true }).root ?? undefined };
  } catch (error) {
    // Not the message, which quotes the text. Nesting that exceeds the stack has no line.
    return { invalidLine: error instanceof XmlError ? error.line : 1 };
  }
}

/** Returns the elements at a path such as `mirrors/mirror`, in the order of the text. `*` stands for one name. */
export function selectElements(parent: Xml, path: string): XmlElement[] {
  let found = parent === undefined ? [] : [parent];
  for (const name of path.split('/')) {
    const children = found.flatMap((each) => each.children).filter((each) => each instanceof XmlElement);
    found = children.filter((each) => name === '*' || each.name === name);
  }
  return found;
}

/** Returns the elements of these names at any depth, the outermost first. */
export function findElements(parent: Xml, ...names: string[]): XmlElement[] {
  const all = new Set(selectElements(parent, '*'));
  for (const element of all) for (const child of selectElements(element, '*')) all.add(child);
  return [...all].filter(({ name }) => names.includes(name));
}

/** Returns the trimmed text of each element at a path, without that of its children. */
export function selectTexts(parent: Xml, path: string): string[] {
  return selectElements(parent, path).map(({ children }) =>
    children
      .map((each) => (each instanceof XmlText ? each.text : ''))
      .join('')
      .trim(),
  );
}
