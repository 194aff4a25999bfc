// Asks the author of a new issue for the sections that it is missing. See docs/services.md.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

interface Task {
  readonly instructions: string;
  readonly data: { readonly issue?: { readonly body: string } };
}

/** The general's file lists the sections, so `mindmesh apply` changes them without a restart of this service. */
function answer({ instructions, data }: Task): { analysis: string } {
  if (data.issue === undefined) throw new Error('the event has no issue');
  const body = data.issue.body.toLowerCase();
  const sections = instructions.match(/(?<=^- ).+/gm) ?? [];
  const missing = sections.filter((section) => !body.includes(section.trim().toLowerCase()));
  // An empty text posts nothing.
  return { analysis: missing.length === 0 ? '' : `Please add these sections to the issue: ${missing.join(', ')}.` };
}

createServer(async (request, response) => {
  try {
    const body = JSON.stringify(answer((await json(request)) as Task));
    response.writeHead(200, { 'content-type': 'application/json' }).end(body);
  } catch (error) {
    response.writeHead(500).end(String(error));
  }
}).listen(Number(process.env.PORT ?? 8000), process.env.LISTEN_HOST ?? '127.0.0.1');
