/** Diagnostics channel on which a node announces that it has started. The bundle then saves V8's code cache. */
export const STARTED_CHANNEL = 'mindmesh.started';
