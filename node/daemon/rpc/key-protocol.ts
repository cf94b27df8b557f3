/** A browser's WebSocket cannot set a header, so it offers this subprotocol, followed by the read key or the token. */
export const KEY_PROTOCOL = 'wattmesh-key.';
