import * as z from 'zod';
import { MeshError } from '../errors.ts';
import { RunIdSchema } from '../work/run.ts';
import { describeZodError } from '../zod-error.ts';
import { decodeFrame, encodeFrame } from './frames.ts';

/**
 * Frames on `/mindmesh/editor/1`, one stream for each connection to the editor of a run. The side that opens the stream
 * names the editor. The other side, a node in the run's cluster, replies with the editor's password or with the reason
 * for a refusal. Both then send bytes as they arrive, until each has sent `end`.
 */
const EditorFrameSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('open'), run: RunIdSchema, attempt: z.int().positive() }),
  z.object({ type: z.literal('opened'), password: z.string() }),
  z.object({
    type: z.literal('refused'),
    code: z.enum(['editor-missing', 'editor-unreachable']),
    problem: z.string(),
    fix: z.string(),
  }),
  /** Accompanied by one binary part. */
  z.object({ type: z.literal('bytes') }),
  z.object({ type: z.literal('end') }),
]);
export type EditorFrame = z.infer<typeof EditorFrameSchema>;

export function encodeEditorFrame(frame: EditorFrame, bytes?: Uint8Array): Uint8Array {
  return encodeFrame(frame, bytes === undefined ? [] : [bytes]);
}

/** @throws MeshError `frame-malformed`, `version-unknown` */
export function decodeEditorFrame(
  frame: Uint8Array,
  peer: string,
): { readonly frame: EditorFrame; readonly bytes: Uint8Array } {
  const { header, parts } = decodeFrame(frame, peer);
  const parsed = EditorFrameSchema.safeParse(header);
  if (!parsed.success) throw new MeshError('frame-malformed', { peer, problem: describeZodError(parsed.error) });
  return { frame: parsed.data, bytes: parts[0] ?? new Uint8Array() };
}
