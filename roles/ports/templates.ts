/** Strict templates: a name that is missing from the context is an error, and text is always data, never a partial. */
export interface Templates {
  /** @throws MeshError `template-failed`. */
  render(name: string, context: Readonly<Record<string, unknown>>): string;
  /** True if a template of that name exists. Absent: only the shipped templates exist. */
  has?(name: string): boolean;
  /** True if the org has a custom template in that directory. Absent: it has none. */
  isCustom?(folder: string): boolean;
  /** The same for any file, including the manifest. */
  hasOwnFiles?(folder: string): boolean;
}

/** Facts that a prompt may contain without fences, because none of them is untrusted. */
export interface PromptFacts {
  readonly general: { readonly name: string; readonly title: string; readonly specialisations: string };
  readonly node: { readonly org: string; readonly cluster: string };
  /** `owner/name`; empty if there is none. */
  readonly repository: string;
  /** What happened, in the mesh's own terms, and on whose behalf. */
  readonly event: {
    readonly kind: string;
    readonly severity: string;
    readonly actortype: string;
    readonly authorassociation: string;
    readonly hops: number;
  };
}

/** What an org adds to a general: a Markdown file, or the functions of a module (docs/generals.md). */
export interface Customisation {
  /** The body of its Markdown file. Plain text, never a template. */
  readonly instructions?: string;
  /** Of the Markdown file that defines the general. */
  readonly digest?: string;
  /** Its `when.command`. */
  readonly command?: string;
  /** Returns what the agent should know about this place; appended to its prompt. */
  getDomainContext?(facts: PromptFacts): string | Promise<string>;
  /** Returns the whole prompt, given the default one. */
  customizePrompt?(base: string, facts: PromptFacts): string | Promise<string>;
}
