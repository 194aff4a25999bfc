/**
 * The dashboard sends this header with every request, against CSRF. A page of another origin could add it only after a
 * CORS preflight, which no node grants.
 */
export const PAGE_HEADER = 'x-mindmesh-page';
