import type { ReviewProgress, ReviewRequest, ReviewView } from '../../../../protocols/api/review.ts';
import { loadClientConfig } from '../../../config/load.ts';
import { type Args, getString, usageError } from '../../args.ts';
import { toLoadOptions } from '../../config-flags.ts';
import { useNetwork } from '../../network.ts';
import type { Terminal } from '../../terminal.ts';

export interface ReviewControl {
  readonly signal: AbortSignal;
  readonly onProgress: ReviewProgress;
}

/** Reviews with the configuration that the command line names. Shared by `review` and `mcp`. */
export async function runReview(
  request: ReviewRequest,
  args: Args,
  terminal: Terminal,
  control: ReviewControl,
): Promise<ReviewView> {
  const { url, base, head, post } = request;
  if (url !== undefined && base !== undefined) throw usageError('give either a pull request or --base, not both');
  if (head !== undefined && base === undefined) throw usageError('--head needs --base');
  if (post && url === undefined) throw usageError('--post needs the address of a pull request');
  useNetwork(terminal);
  // The flag `general` of a node says what it offers.
  const { config, file } = await loadClientConfig(toLoadOptions({ ...args, general: undefined }, terminal));
  const isNamed = getString(args, 'config') !== undefined || Boolean(terminal.env.MINDMESH_CONFIG);
  const { reviewChange } = await import('../../../review/review.ts');
  return reviewChange(request, { config, foundFile: isNamed ? undefined : file, env: terminal.env, ...control });
}
