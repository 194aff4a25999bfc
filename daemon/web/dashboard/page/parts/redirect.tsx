import { useLayoutEffect } from 'preact/hooks';
import { replaceUrl } from '../router.ts';

/** Shows another view in place of this one, so that Back skips this URL. */
export function Redirect({ to }: { readonly to: string }) {
  useLayoutEffect(() => replaceUrl(to), [to]);
  return null;
}
