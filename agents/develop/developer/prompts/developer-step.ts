import type { Model } from '#roles/ports/models/model.ts';
import type { StepContext } from '../../../context/task/step-context.ts';
import type { DevelopmentParts } from '../parts.ts';
import type { WorkbenchParts } from '../workbench.ts';

export type DeveloperStep = StepContext<DevelopmentParts & WorkbenchParts & { readonly model: Model }>;
