import type { MeshEvent } from '#protocols/events/event.ts';
import type { IncompleteCause } from '#protocols/work/incomplete.ts';
import type { Result, ReviewNote } from '#protocols/work/result.ts';
import type { ChangedFile, Listing } from './forge.ts';

/** How a review names the files whose changed values stayed masked. */
export type MaskedFiles = Pick<Result, 'caveats'> & Pick<ReviewNote, 'otherFiles'>;

/** The change of a pull request, as far as its repository lets reviewers see it. */
export type ShareableChange =
  /** `current`: the event with the labels and the visibility that hold for this head. */
  | {
      readonly head: string;
      readonly files: Listing<ChangedFile>;
      readonly current: MeshEvent;
      readonly masked?: MaskedFiles;
    }
  /** A setting of the repository excludes the whole pull request from reviews. */
  | { readonly leftOut: string; readonly because: string }
  /** It cannot be read. */
  | { readonly cause: IncompleteCause; readonly problem: string };

/**
 * Returns undefined if the event is not about a pull request.
 * @throws MeshError while the forge is unavailable
 */
export type ChangeLoader = (event: MeshEvent, signal: AbortSignal) => Promise<ShareableChange | undefined>;
