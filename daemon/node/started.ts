/** Diagnostics channel on which a node announces that it has started. The bundle then keeps what V8 has compiled. */
export const STARTED_CHANNEL = 'mindmesh.started';
