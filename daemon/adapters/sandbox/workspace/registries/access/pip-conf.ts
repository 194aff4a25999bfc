interface PipConf {
  /** By `section.long-option`. */
  readonly values: ReadonlyMap<string, string>;
  readonly invalidLine?: number;
}

/**
 * Parses a pip.conf as pip does, but accepts a repeated section or option.
 * https://docs.python.org/3/library/configparser.html#supported-ini-file-structure
 */
export function parsePipConf(text: string): PipConf {
  const sections = new Map<string, Map<string, string[]>>();
  let section: Map<string, string[]> | undefined;
  let option: { readonly indent: number; readonly lines: string[] } | undefined;
  for (const [at, line] of text.split(/\r\n?|\n/).entries()) {
    const [indent, content] = [line.search(/\S/), line.trim()];
    if (/^(?:[#;]|$)/.test(content)) continue;
    const [, header, name, value = ''] = /^(?:\[(.+)\]|([^=:]+)[=:](.*))/.exec(content) ?? [];
    if (option !== undefined && indent > option.indent) option.lines.push(content);
    else if (header !== undefined)
      [section, option] = [sections.getOrInsertComputed(header, () => new Map()), undefined];
    else if (section !== undefined && name !== undefined) {
      option = { indent, lines: [value] };
      section.set(name.trim().toLowerCase().replaceAll('_', '-').replace(/^--/, ''), option.lines);
    } else return { values: new Map(), invalidLine: at + 1 };
  }
  const entries = [...sections].flatMap(([header, own]) =>
    [...(sections.get('DEFAULT') ?? []), ...own].map(
      ([name, lines]) => [`${header}.${name}`, lines.join('\n').trim()] as const,
    ),
  );
  return { values: new Map(entries) };
}
