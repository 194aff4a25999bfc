import * as z from 'zod';
import { dataFormOf } from '../../../protocols/answer-data.ts';
import type { Manifest } from '../../../protocols/manifest.ts';
import { type Answer, AnswerSchema } from '../../../protocols/result.ts';
import type { Form } from '../../ports/model.ts';

const PLAIN = AnswerSchema.omit({ labels: true, data: true, settled: true, omitted: true });
/** Servers that do not enforce the schema let the model omit an empty list. */
const Settled = z.preprocess((ids) => ids ?? [], z.array(z.string()));
/**
 * One form per manifest, so that anything derived from a form is cached too. Generals with open remarks to settle have
 * a second one.
 */
const FORMS = new WeakMap<Manifest, Form<Answer>>();
const SETTLING_FORMS = new WeakMap<Manifest, Form<Answer>>();

/**
 * Returns the form of a general's answer. Labels are limited to those of the manifest, and data follow the manifest's
 * description.
 */
export function answerForm(manifest: Manifest, { settles = false }: { readonly settles?: boolean } = {}): Form<Answer> {
  const forms = settles ? SETTLING_FORMS : FORMS;
  const form = forms.get(manifest) ?? { name: 'answer', schema: schemaOf(manifest, settles) };
  forms.set(manifest, form);
  return form;
}

function schemaOf({ output, labels, data }: Manifest, settles: boolean): z.ZodType<Answer> {
  const hasLabels = output === 'label' && labels.length > 0;
  const plain = settles ? PLAIN.extend({ settled: Settled }) : PLAIN;
  const said = hasLabels ? plain.extend({ labels: z.array(z.enum(labels)).max(5) }) : plain;
  return data === undefined ? said : z.object({ ...said.shape, data: dataFormOf(data) });
}
