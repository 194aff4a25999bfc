import { buildReturnHref } from '../router.ts';
import { Text } from './text.tsx';

interface HeadingProps {
  readonly parent: 'Incidents' | 'Results' | 'Mesh';
  readonly place: string;
  readonly title: string;
}

/** The title of a detail page, below its breadcrumb. */
export function Heading({ parent, place, title }: HeadingProps) {
  return (
    <>
      <p class="quiet">
        <a rel="up" href={buildReturnHref(parent.toLowerCase())}>
          {parent}
        </a>{' '}
        / <Text>{place}</Text>
      </p>
      <h1>
        <Text>{title}</Text>
      </h1>
    </>
  );
}
