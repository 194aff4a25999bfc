import { buildHref, route } from '../../router.ts';

const TABS = { mesh: 'Nodes', routes: 'Routes' } as const;

/** The head of all tabs of Mesh. */
export function MeshHead() {
  return (
    <>
      <h1>Mesh</h1>
      <nav class="tabs" aria-label="Parts of the mesh">
        {Object.entries(TABS).map(([name, title]) => (
          <a key={name} href={buildHref(name)} aria-current={name === route.value.view ? 'page' : undefined}>
            {title}
          </a>
        ))}
        <a class="button" href={buildHref('ask')}>
          Ask a cluster
        </a>
      </nav>
    </>
  );
}
