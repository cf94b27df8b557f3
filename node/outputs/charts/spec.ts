/** Library-independent chart descriptions. Reports embed them as JSON, so they do not set `Axis.format`. */

export interface Axis {
  /** Axis title or unit. */
  readonly name: string;
  /** Makes this a category axis: coordinates are indices into this list. */
  readonly categories?: readonly string[];
  /** Makes this a time axis: coordinates are Unix milliseconds, labelled in this IANA zone. */
  readonly timeZone?: string;
  /** Data units per displayed unit, such as 1000 for Wh shown as kWh. */
  readonly divisor?: number;
  readonly integer?: boolean;
  /** Fixes the ends of an x axis, which then has no zoom of its own. */
  readonly bounds?: { min: number; max: number | undefined };
  /** Formats a value with its unit for tooltips. */
  readonly format?: (value: number) => string;
}

export interface Series {
  readonly name: string;
  readonly colour: string;
  /** A null `y` leaves a gap. */
  readonly points: readonly { x: number; y: number | null; colour?: string }[];
  /** Default: line. Areas are stacked, and so are the bars of a `stack`. */
  readonly shape?: 'line' | 'dots' | 'bar' | 'stack' | 'area';
  readonly dashed?: boolean;
}

export interface Band {
  readonly name: string;
  readonly colour: string;
  readonly points: readonly { x: number; low: number; high: number }[];
}

export interface XyChart {
  readonly kind: 'xy';
  readonly x: Axis;
  readonly y: Axis;
  readonly series: readonly Series[];
  readonly bands?: readonly Band[];
  /** Labelled vertical lines. */
  readonly marks?: readonly { x: number; label: string }[];
  /** Include zero in the y axis. */
  readonly zero?: boolean;
}

export interface IntervalRow {
  readonly name: string;
  readonly low: number | null;
  readonly middle: number | null;
  readonly high: number | null;
  /** Interquartile range, drawn thicker. */
  readonly inner?: { low: number; high: number };
}

export interface IntervalChart {
  readonly kind: 'intervals';
  readonly unit: string;
  readonly rows: readonly IntervalRow[];
}

/** A matrix; `names` labels its rows (y) and, by default, its columns (x). */
export interface HeatMap {
  readonly kind: 'heat-map';
  readonly x: string;
  readonly y: string;
  readonly names: readonly string[];
  readonly columns?: readonly string[];
  readonly values: readonly (readonly number[])[];
}

/** Places in km east (x) and north (y) of the centre, and links between them. */
export interface MapChart {
  readonly kind: 'map';
  readonly groups: readonly { name: string; colour: string }[];
  /** `group` is an index; `size` runs from 0 to 1. */
  readonly places: readonly { name: string; group: number; x: number; y: number; size: number }[];
  /** `ends` are indices of places. */
  readonly links: readonly { ends: readonly number[]; value: number }[];
  /** Of the links' values. */
  readonly unit: string;
}

/** A tree whose nodes come after their parents. */
export interface TreeChart {
  readonly kind: 'tree';
  /** Of `x`. */
  readonly unit: string;
  readonly groups: readonly { name: string; colour: string }[];
  /** Headings of the nodes' `cells`. */
  readonly columns: readonly string[];
  readonly nodes: readonly {
    parent: number | null;
    x: number;
    /** Indices of the groups that colour the node, and the link to its parent. */
    group: number;
    linkGroup: number;
    symbol: 'circle' | 'rect' | null;
    label: string;
    cells: readonly string[];
  }[];
}

export interface Table {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

export type ChartSpec =
  XyChart | IntervalChart | HeatMap | MapChart | TreeChart | ({ readonly kind: 'table' } & Table);
