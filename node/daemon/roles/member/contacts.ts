/** How to reach other members' nodes, and which of them this one has negotiated with lately. */

/** Addressing information for another member's node. */
export interface Route {
  readonly peerId: string;
  readonly addresses: readonly string[];
}

export interface Contacts {
  findRoute(member: number): Route | undefined;
  noteIntent(member: number, step: number, route: Route): void;
  /** Notes the member as a partner, and the peer that delivered its frame. */
  noteFrame(member: number, step: number, peerId: string): void;
  /** Whether this node has enough partners, and the member is none of them. */
  isStranger(member: number): boolean;
}

const MAX_ROUTES = 4096;
/** With fewer partners, a home dials whom it likes. */
const ENOUGH_PARTNERS = 12;
/** A node has no more connections than this by default. */
const MAX_PARTNERS = 64;

/** Deleting first moves the member to the end, so the stalest entry is evicted. */
function setLatest<Value>(map: Map<number, Value>, member: number, value: Value, limit: number): void {
  map.delete(member);
  map.set(member, value);
  if (map.size > limit) map.delete(map.keys().next().value!);
}

export function createContacts(): Contacts {
  const routes = new Map<number, { route: Route; step: number }>();
  const partners = new Map<number, true>();

  return {
    findRoute: (member) => routes.get(member)?.route,
    noteIntent: (member, step, route) => setLatest(routes, member, { route, step }, MAX_ROUTES),
    noteFrame(member, step, peerId) {
      setLatest(partners, member, true, MAX_PARTNERS);

      // An intent signs its route, and a frame does not. But the intent of this step may not have been relayed here.
      const known = routes.get(member);
      if (known !== undefined && (known.step >= step || known.route.peerId === peerId)) return;

      setLatest(routes, member, { route: { peerId, addresses: [] }, step }, MAX_ROUTES);
    },
    isStranger: (member) => partners.size >= ENOUGH_PARTNERS && !partners.has(member),
  };
}
