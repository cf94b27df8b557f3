/** React binding for ECharts. Import it lazily: it pulls in the library. */
import { useEffect, useRef } from 'react';
import { type MountedChart, mountChart } from '../../charts/browser/mount.ts';
import type { XyChart } from '../../charts/spec.ts';
import { xyOption } from '../../charts/xy-option.ts';
import { useSize } from './size.ts';

/** CSS variables, so that switching themes needs no redraw. */
const COLOURS = { text: 'var(--ink)', line: 'var(--line)', surface: 'var(--surface)' };

export default function Plot({ chart }: { chart: XyChart }) {
  const { ref, size } = useSize<HTMLDivElement>();
  const mounted = useRef<MountedChart>(null);
  useEffect(() => {
    mounted.current = mountChart(ref.current!);
    return mounted.current.dispose;
  }, [ref]);
  useEffect(() => {
    mounted.current!.update(xyOption(chart, { ...COLOURS, fontSize: 0.8 * size.em }));
  }, [chart, size.em]);
  return <div className="plot" ref={ref} />;
}
