import * as z from 'zod';
import { escapeHtml } from '#lib/html.ts';

/** The part of an OpenAPI document that the page shows. */
interface OpenApiDocument {
  readonly info?: { readonly title?: string; readonly version?: string };
  readonly paths?: Readonly<Record<string, object | undefined>>;
}

/** Renders the routes as one page without scripts or external resources. @param root relative URL of `/` */
export function renderDocs({ info, paths = {} }: OpenApiDocument, root: string): string {
  const title = escapeHtml(`${info?.title ?? 'mindmesh'} ${info?.version ?? ''}`);
  const rows = Object.entries(paths).flatMap(([path, item]) =>
    Object.entries(item ?? {}).map(([method, operation]) => renderRow(method, path, operation)),
  );
  return `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}</title>
<style>
  body { font: 16px/1.5 system-ui, sans-serif; max-width: 60rem; margin: 2rem auto; padding: 0 1rem; color: #1a1a1a; background: #fff }
  table { border-collapse: collapse; width: 100% } td, th { text-align: left; padding: .35rem .75rem .35rem 0; border-bottom: 1px solid #ccc; vertical-align: top }
  code { font-family: ui-monospace, monospace }
  @media (prefers-color-scheme: dark) { body { color: #eee; background: #161616 } td, th { border-color: #444 } a { color: #8ab4f8 } }
</style></head><body>
<h1>${title}</h1>
<p>Machine-readable: <a href="${root}docs/openapi.json">OpenAPI 3.1</a>. Errors are problems (RFC 9457) with a <code>code</code> and a <code>fix</code>.</p>
<table><thead><tr><th>Route</th><th>Description</th><th>Role</th></tr></thead><tbody>
${rows.join('\n')}
</tbody></table></body></html>
`;
}

function renderRow(method: string, path: string, operation: unknown): string {
  const { summary, role } = readOperation(operation);
  return `<tr><td><code>${escapeHtml(method.toUpperCase())} ${escapeHtml(path)}</code></td><td>${escapeHtml(summary)}</td><td>${escapeHtml(role)}</td></tr>`;
}

const OperationSchema = z.object({
  summary: z.string().default(''),
  /** Empty for routes that require no token. */
  security: z.array(z.object({ token: z.array(z.string()) })).default([]),
});

function readOperation(operation: unknown): { readonly summary: string; readonly role: string } {
  const { data } = OperationSchema.safeParse(operation);
  return { summary: data?.summary ?? '', role: data?.security.flatMap(({ token }) => token).join(', ') || 'none' };
}
