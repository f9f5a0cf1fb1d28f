/** The user's options for plotting a sweep. */

export type ScaleName = 'linear' | 'log';

/** The user's plot options. Any that are omitted are chosen from the data. */
export interface PlotChoice {
  /** The swept setting on the x-axis. */
  readonly x?: string | undefined;
  /** The metric on the y-axis. */
  readonly y?: string | undefined;
  readonly xScale?: ScaleName | undefined;
  readonly yScale?: ScaleName | undefined;
  /** The swept setting that gets one curve per value. */
  readonly curves?: string | undefined;
  /** Filters such as `f=1`. Only matching combinations are plotted. */
  readonly only?: readonly string[] | undefined;
  /** Custom labels for settings and values, such as `mine=our rule`. */
  readonly label?: readonly string[] | undefined;
}
