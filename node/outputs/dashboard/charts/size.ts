/** Charts are drawn in unscaled pixels, so that their text matches the page's font size on any screen. */
import { type RefObject, useLayoutEffect, useRef, useState } from 'react';

export interface Size {
  /** Element width in pixels. */
  readonly width: number;
  /** Root font size in pixels. */
  readonly em: number;
}

const UNKNOWN: Size = { width: 640, em: 16 };

/** Size of the element that gets `ref`, measured before it is painted and whenever it changes. */
export function useSize<T extends Element>(): { ref: RefObject<T | null>; size: Size } {
  const ref = useRef<T>(null);
  const [size, setSize] = useState(UNKNOWN);
  useLayoutEffect(() => {
    const element = ref.current;
    if (element === null) return;
    const measure = () => {
      const width = Math.round(element.getBoundingClientRect().width);
      // A collapsed element would give the shapes negative sizes.
      if (width === 0) return;

      const em = Number.parseFloat(getComputedStyle(document.documentElement).fontSize);
      setSize((known) => (known.width === width && known.em === em ? known : { width, em }));
    };
    measure();
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  return { ref, size };
}
