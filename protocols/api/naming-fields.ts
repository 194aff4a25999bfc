/** The fields of a request in which people name a repository, an issue or a pull request. */
export interface NamingFields {
  readonly repository?: string;
  readonly subject?: string;
  readonly search?: string;
}
