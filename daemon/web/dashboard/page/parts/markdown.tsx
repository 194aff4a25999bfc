import type { MarkedToken, Token, Tokens } from 'marked';
import type { ComponentChildren } from 'preact';
import { useMemo } from 'preact/hooks';
import { sanitizeProse, sanitizeText } from './format.ts';
import { Link } from './link.tsx';
import './markdown.css';
import { decodeEntities, parseHttpUrl, parseMarkdown } from './parse-markdown.ts';
import { Table } from './table.tsx';
import { Prose } from './text.tsx';

/** Deeper elements are shown as their source. */
const MAX_DEPTH = 12;

type RenderTokens = (tokens: readonly Token[]) => ComponentChildren;

/**
 * Untrusted Markdown, such as a model's answer. HTML stays text, nothing is loaded, and every link shows its URL.
 * A text that is too large to parse is shown in full, unformatted.
 */
export function Markdown({ children }: { readonly children: string }) {
  return useMemo(() => {
    const source = children.replaceAll('\r\n', '\n');
    const tokens = parseMarkdown(sanitizeProse(source));
    if (tokens === undefined) return <Prose>{source}</Prose>;
    return (
      <div class="markdown" dir="auto">
        {renderTokens(tokens, 0)}
      </div>
    );
  }, [children]);
}

function renderTokens(tokens: readonly Token[], depth: number): ComponentChildren {
  const render: RenderTokens = (inner) => renderTokens(inner, depth + 1);
  // Only extensions of the parser make other tokens. A list may contain nothing but its items.
  return tokens.map((token) =>
    depth > MAX_DEPTH && token.type !== 'list_item' ? token.raw : renderToken(token as MarkedToken, render),
  );
}

function renderToken(token: MarkedToken, render: RenderTokens): ComponentChildren {
  switch (token.type) {
    case 'paragraph':
      return <p>{render(token.tokens)}</p>;
    case 'heading':
      // Not a heading element: the outline belongs to the page.
      return <p class="markdown-heading">{render(token.tokens)}</p>;
    case 'blockquote':
      return <blockquote>{render(token.tokens)}</blockquote>;
    case 'list':
      return token.ordered ? (
        <ol start={Number(token.start)}>{render(token.items)}</ol>
      ) : (
        <ul>{render(token.items)}</ul>
      );
    case 'list_item':
      return <li>{render(token.tokens)}</li>;
    case 'checkbox':
      return token.checked ? '☑ ' : '☐ ';
    case 'table':
      return renderTable(token, render);
    case 'code':
      return <pre dir="ltr">{sanitizeText(token.text)}</pre>;
    case 'codespan':
      return <code>{sanitizeText(token.text)}</code>;
    case 'strong':
      return <strong>{render(token.tokens)}</strong>;
    case 'em':
      return <em>{render(token.tokens)}</em>;
    case 'del':
      return <del>{render(token.tokens)}</del>;
    case 'link':
    case 'image':
      return renderLink(token, render);
    case 'text':
      // A numeric entity may have become a control character.
      return token.tokens ? render(token.tokens) : sanitizeProse(decodeEntities(token.text));
    case 'escape':
      return token.text;
    case 'html':
      return token.block ? <Prose>{token.raw.trimEnd()}</Prose> : token.raw;
    case 'def':
      // Shown, so that no text can hide in it.
      return <p class="quiet">{token.raw}</p>;
    case 'br':
      return <br />;
    case 'hr':
      return <hr />;
    case 'space':
      return null;
  }
}

/** Only the URL can be clicked, so a label cannot disguise the target. */
function renderLink({ href, raw, text, tokens }: Tokens.Link | Tokens.Image, render: RenderTokens): ComponentChildren {
  const address = parseHttpUrl(decodeEntities(href));
  if (address === undefined) return raw;
  const link = (
    <bdi>
      <Link to={address}>{address}</Link>
    </bdi>
  );
  if (text === '' || text === href || text === raw) return link;
  return (
    <>
      {render(tokens)} ({link})
    </>
  );
}

function renderTable({ header, rows }: Tokens.Table, render: RenderTokens): ComponentChildren {
  const renderCell = (cell: Tokens.TableCell) => {
    // Screen readers need a text in each header.
    const Cell = cell.header && cell.text !== '' ? 'th' : 'td';
    return <Cell class={cell.align === 'right' ? 'number' : undefined}>{render(cell.tokens)}</Cell>;
  };
  return (
    <Table columns={header.map(renderCell)}>
      {rows.map((cells, at) => (
        <tr key={at}>{cells.map(renderCell)}</tr>
      ))}
    </Table>
  );
}
