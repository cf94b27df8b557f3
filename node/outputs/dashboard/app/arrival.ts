/**
 * Sets the scroll position and the focus when a page opens: where the user left it, or else at the element that the
 * page marks with `data-arrival`, or else at its top.
 */
import { queryClient } from '../rpc/queries.ts';
import './arrival.css';

/** Where the user left a page. */
export interface Place {
  readonly scrollY: number;
  /** The link that had the focus: its address, its index among the links to that address, and its place in the window. */
  readonly link: { readonly href: string; readonly index: number; readonly top: number } | null;
  /** The indexes of the unfolded sections. */
  readonly unfolded: readonly number[];
  /** The address of the rows that were shown. A page that follows the chain names it in `data-rows`. */
  readonly rows?: string | undefined;
}

export interface Visit {
  /** Absent when the page is opened for the first time. */
  readonly place?: Place | undefined;
  readonly movesFocus: boolean;
}

/** A page has arrived once it has neither loaded nor changed its height for this long. */
const SETTLED_MS = 1000;
/** Room above a marked element, which shows the title of its panel. */
const MARGIN_EM = 3.5;
const INPUT_EVENTS = ['keydown', 'pointerdown', 'wheel'];

const select = <T extends HTMLElement>(selector: string): T[] => [...document.querySelectorAll<T>(selector)];
const listSections = () => select<HTMLDetailsElement>('main details');
const listLinks = (href: string) => select(`main a[href="${CSS.escape(href)}"]`);

export function readPlace(): Place {
  const focused = document.activeElement as HTMLElement;
  const href = focused.getAttribute('href') ?? '';
  const index = listLinks(href).indexOf(focused);
  return {
    scrollY,
    link: index < 0 ? null : { href, index, top: focused.getBoundingClientRect().top },
    unfolded: listSections().flatMap(({ open }, index) => (open ? index : [])),
    rows: select('main [data-rows]')[0]?.dataset.rows,
  };
}

/** The position that shows an element just below the header. */
function measureTop(element: HTMLElement): number {
  const [header] = select('header.top');
  const covered = header && getComputedStyle(header).position === 'sticky' ? header.offsetHeight : 0;
  const margin = MARGIN_EM * Number.parseFloat(getComputedStyle(document.body).fontSize);
  return scrollY + element.getBoundingClientRect().top - covered - margin;
}

/** Scrolls as far as the page allows by now, and returns the element that should have the focus. */
function moveTo(place: Place | undefined): HTMLElement | undefined {
  const [heading] = select('main h1');
  if (place === undefined) {
    const [marked] = select('main [data-arrival]');
    scrollTo(0, marked ? measureTop(marked) : 0);
    return marked ?? heading;
  }

  const sections = listSections();
  for (const index of place.unfolded) sections[index]?.setAttribute('open', '');

  // New blocks may have pushed the clicked row down meanwhile, so the position follows its link.
  const link = place.link && listLinks(place.link.href)[place.link.index];
  if (link && place.scrollY > 0) scrollBy(0, link.getBoundingClientRect().top - place.link.top);
  else scrollTo(0, place.scrollY);
  return link ?? heading;
}

function moveFocus(element: HTMLElement): void {
  if (!element.matches('a')) element.tabIndex = -1;
  element.focus({ preventScroll: true });
}

/** A page grows while its answers arrive, so this repeats until it has settled or the user acts. Returns its end. */
export function arrive({ place, movesFocus }: Visit): () => void {
  const listening = new AbortController();
  let frame = 0;
  let last = { height: -1, scrollY, changedMs: 0 };
  let focused: HTMLElement | undefined;

  const stop = () => {
    cancelAnimationFrame(frame);
    listening.abort();
  };

  const update = () => {
    const nowMs = performance.now();
    const hasResized = document.documentElement.scrollHeight !== last.height;
    // Dragging the scroll bar sends no input event.
    if (!hasResized && scrollY !== last.scrollY) return stop();

    const target = moveTo(place);
    const isFocusFree =
      focused === undefined || [focused, document.body].includes(document.activeElement as HTMLElement);
    if (movesFocus && target !== undefined && target !== focused && isFocusFree) {
      moveFocus(target);
      focused = target;
    }

    const isLoading =
      queryClient.isFetching({ predicate: ({ state }) => !state.dataUpdatedAt && !state.errorUpdatedAt }) > 0;
    const changedMs = hasResized || isLoading || target === undefined ? nowMs : last.changedMs;
    if (nowMs - changedMs > SETTLED_MS) return stop();

    last = { height: document.documentElement.scrollHeight, scrollY, changedMs };
    frame = requestAnimationFrame(update);
  };

  for (const type of INPUT_EVENTS) addEventListener(type, stop, { signal: listening.signal, passive: true });
  update();
  return stop;
}
