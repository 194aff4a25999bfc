import * as z from 'zod';
import { isObject } from '#lib/json.ts';
import type { Manifest } from '#protocols/manifest.ts';
import { compileDataSchema } from '#protocols/work/answer-data.ts';
import { type ProposalText, ProposalTextSchema } from '#protocols/work/proposal.ts';
import { type Answer, AnswerSchema, FindingSchema } from '#protocols/work/result.ts';
import type { SpecialistRequest } from '#protocols/work/review-team.ts';
import { type ChangeClaim, ChangeClaimSchema } from '#roles/general/workflow/change-claim.ts';
import type { OutputFormat } from '#roles/ports/models/model.ts';

/** An answer as the model writes it. */
export type ModelAnswer = Answer & {
  readonly specialists?: readonly SpecialistRequest[];
  readonly change?: ChangeClaim;
  readonly proposal?: ProposalText | null;
  readonly obsolete?: boolean;
};

/** Only the node can say that fixed rules found something. */
const ModelFindingSchema = FindingSchema.omit({ isByRules: true });
const { kind, endLine } = FindingSchema.shape;
/** Servers that do not enforce the schema let the model invent kinds, which is no reason to lose a finding. */
const LenientFindingSchema = ModelFindingSchema.extend({
  kind: kind.catch(undefined),
  endLine: endLine.catch(undefined),
});
/** An answer that has these fields anyway loses only them. */
const LinelessFindingSchema = ModelFindingSchema.omit({ line: true, endLine: true, replacement: true, kind: true });
const BaseAnswerSchema = AnswerSchema.omit({
  labels: true,
  rollout: true,
  data: true,
  settled: true,
  omitted: true,
}).extend({
  findings: z.array(LenientFindingSchema),
});
/** All reviewers have the same schema, because it is part of the prefix that providers cache. */
const ReviewAnswerSchema = BaseAnswerSchema.extend({
  // A custom template may not mention this field, so the schema explains it.
  rollout: AnswerSchema.shape.rollout.catch(undefined).describe('Deployment agent only: how the change can go out.'),
});
/** Servers that do not enforce the schema let the model omit an empty list. */
const SettledSchema = z
  .preprocess((ids) => ids ?? [], z.array(z.string()))
  .describe('The ids of your open remarks that are fixed. Empty if you were shown none.');
/** A request that cannot be read makes the answer invalid: without it, the check would not wait for the specialist. */
const SpecialistsSchema = z
  .preprocess(toRequests, z.array(z.object({ general: z.string(), reason: z.string().catch('') })))
  .optional()
  .describe('Code review agent only: the specialists that must read this change too. Usually none.');
/** An org's own templates may not mention this field, so the schema explains it. */
const ProposalSchema = ProposalTextSchema.nullish().describe('The issue to open or update. Null: nothing to do.');
const ObsoleteSchema = z
  .boolean()
  .optional()
  .catch(undefined)
  .describe('True: nothing of your open proposal applies any more.');
/** One form per manifest and options, so that anything derived from a form is cached too. */
const FORMS = new WeakMap<Manifest, Map<string, OutputFormat<ModelAnswer>>>();

interface FormOptions {
  /** Whether a pull request is reviewed. Its first review has nothing to settle, but shares the cache of later ones. */
  readonly settles?: boolean;
  /** Whether findings are about lines. Default: true. */
  readonly hasLines?: boolean;
  /** Whether the code reviewer of this review may request specialists. */
  readonly hasTeam?: boolean;
  /** Whether the answer says if a change explains an alert. */
  readonly namesChange?: boolean;
  readonly proposes?: boolean;
  readonly setsLabels?: boolean;
}

/**
 * Returns the form of a general's answer. Labels are limited to those of the manifest, and data follow the manifest's
 * description.
 */
export function getAnswerForm(
  manifest: Manifest,
  {
    settles = false,
    hasLines = true,
    hasTeam = false,
    namesChange = false,
    proposes = false,
    setsLabels = manifest.output === 'label',
  }: FormOptions = {},
): OutputFormat<ModelAnswer> {
  const forms = FORMS.getOrInsertComputed(manifest, () => new Map());
  const key = `${settles} ${hasLines} ${hasTeam} ${namesChange} ${proposes} ${setsLabels}`;
  return forms.getOrInsertComputed(key, () => ({
    name: 'answer',
    schema: buildSchema(manifest, { settles, hasLines, hasTeam, namesChange, proposes, setsLabels }),
  }));
}

function buildSchema(
  { labels, data }: Manifest,
  { settles, hasLines, hasTeam, namesChange, proposes, setsLabels }: FormOptions,
): z.ZodType<ModelAnswer> {
  const hasLabels = setsLabels && labels.length > 0;
  const own = hasLines ? ReviewAnswerSchema : BaseAnswerSchema.extend({ findings: z.array(LinelessFindingSchema) });
  const shared = hasTeam ? own.extend({ specialists: SpecialistsSchema }) : own;
  const base = settles ? shared.extend({ settled: SettledSchema }) : shared;
  const labelled = hasLabels ? base.extend({ labels: z.array(z.enum(labels)).max(5) }) : base;
  const claimed = namesChange ? labelled.extend({ change: ChangeClaimSchema.optional().catch(undefined) }) : labelled;
  const schema = proposes
    ? z.object({ ...claimed.shape, proposal: ProposalSchema, obsolete: ObsoleteSchema })
    : claimed;
  return data === undefined ? schema : z.object({ ...schema.shape, data: compileDataSchema(data) });
}

/** Servers that do not enforce the schema let the model omit the list, write bare names, or choose another key. */
function toRequests(value: unknown): unknown[] {
  return [value].flat().flatMap((each) => {
    if (!each) return [];
    if (typeof each === 'string') return { general: each };
    if (!isObject(each)) return each;
    if (Object.keys(each).length === 0) return [];
    return { ...each, general: each.general ?? each.name ?? each.specialist ?? each.agent };
  });
}
