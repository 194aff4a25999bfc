import * as z from 'zod';
import type { OutputKind } from '../manifest.ts';
import { ProposalTextSchema } from '../work/proposal.ts';
import { FindingSchema } from '../work/result.ts';
import type { ProcessRequest } from './mindos.ts';

/** A changed file. A removed file, a symbolic link and a submodule have no `content`. */
export interface ServiceFile {
  readonly path: string;
  readonly previous_path?: string;
  readonly status: string;
  /** Unified diff without file headers. */
  readonly patch?: string;
  /** Numbers of the lines of `content` that the change added or replaced. */
  readonly changed_lines: readonly number[];
  /** The whole file after the change. */
  readonly content?: string;
}

/** A comment on the issue or pull request. One on a line has its `path` and `line`. */
export interface ServiceComment {
  readonly author: string;
  /** The mesh wrote it, for this general or another. */
  readonly by_mesh: boolean;
  readonly created_at: string;
  readonly body: string;
  readonly path?: string;
  readonly line?: number;
}

/** What a service gets: the request of `POST /process`, with additions. */
export interface ServiceRequest extends ProcessRequest {
  /** The same in every repetition of the call, on any node. */
  readonly key: string;
  /** Names the conversation: the same in all tasks of one general on one subject, on any node. */
  readonly context: string;
  /** The body of the general's file. */
  readonly instructions: string;
  readonly output: OutputKind;
  /** The labels that the answer may set. */
  readonly labels?: readonly string[];
  readonly files?: readonly ServiceFile[];
  /** The earlier comments, oldest first. */
  readonly comments?: readonly ServiceComment[];
  /** Further texts, such as the log of a failed job, or the general's open proposal. */
  readonly documents?: readonly { readonly about: string; readonly text: string }[];
}

export const ServiceFindingSchema = FindingSchema.omit({ isByRules: true }).extend({ detail: z.string().default('') });

/** What a service answers: the response of `POST /process`, with additions. Only the text is required. */
export const ServiceAnswerSchema = z.object({
  analysis: z.string(),
  findings: z.array(ServiceFindingSchema).default([]),
  recommendations: z.array(z.string()).default([]),
  confidence: z.number().min(0).max(1).default(1),
  /** Why the service could not do all of the work. */
  degraded: z.string().optional(),
  labels: z.array(z.string()).default([]),
  /** Without it, the open proposal stays as it is. */
  proposal: ProposalTextSchema.optional(),
  /** Without a proposal: the open one no longer applies. */
  obsolete: z.boolean().optional(),
  data: z.unknown().optional(),
});
export type ServiceAnswer = z.infer<typeof ServiceAnswerSchema>;
