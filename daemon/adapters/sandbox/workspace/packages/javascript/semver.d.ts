/** The parts of semver 7 that mindmesh uses. The package has no types. */
declare module 'semver' {
  export function valid(version: string): string | null;
  export function validRange(range: string): string | null;
  export function minVersion(range: string): { readonly major: number } | null;
  export function satisfies(version: string, range: string): boolean;
  export function intersects(a: string, b: string): boolean;
  export function subset(range: string, of: string): boolean;
  export function maxSatisfying(versions: readonly string[], range: string): string | null;
}
