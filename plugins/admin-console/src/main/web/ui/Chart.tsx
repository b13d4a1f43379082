// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useLayoutEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import { useStore } from "../store";
import { dark } from "../theme";

export interface Line {
  label: string;
  /** Name of a CSS variable, without its dashes. */
  colour: string;
  /** Null where the value is unknown, which leaves a gap. */
  values: (number | null)[];
}

interface Props {
  title: string;
  /** Seconds since 1970. */
  times: number[];
  lines: Line[];
  format: (value: number) => string;
  /** Nothing between whole numbers on the axis. */
  whole?: boolean;
}

const HEIGHT = 170;
const WHOLE_STEPS = Array.from({ length: 13 }, (_, power) => [1, 2, 5].map((step) => step * 10 ** power)).flat();

const shown = (format: Props["format"], value?: number | null) => (value === null ? "unknown" : format(value ?? 0));

function options({ lines, format, whole }: Props, width: number): uPlot.Options {
  const style = getComputedStyle(document.documentElement);
  const colour = (name: string) =>
    style.getPropertyValue(`--${name}`).trim() || style.getPropertyValue("--accent").trim();
  const axis = { stroke: colour("muted"), font: `11px ${style.fontFamily}`, ticks: { show: false } };
  const clock = (seconds: number, length: number) => new Date(seconds * 1000).toTimeString().slice(0, length);
  // The legend has the newest values until the pointer chooses a time.
  const at = (plot: uPlot, series: number, index: number | null) => plot.data[series][index ?? plot.data[0].length - 1];
  return {
    width,
    height: HEIGHT,
    padding: [10, 22, 0, 0],
    cursor: { y: false, drag: { x: false, y: false } },
    scales: {
      x: { range: (_, first, last) => [Math.min(first, last - 60), last] },
      y: { range: (_, __, most) => [0, most > 0 ? most * 1.15 : 1] },
    },
    axes: [
      {
        ...axis,
        size: 28,
        space: 80,
        grid: { show: false },
        incrs: [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600],
        values: (_, ticks, __, ___, step) => ticks.map((it) => clock(it, step < 60 ? 8 : 5)),
      },
      {
        ...axis,
        size: 56,
        grid: { stroke: colour("line"), width: 1 },
        ...(whole && { incrs: WHOLE_STEPS }),
        values: (_, ticks) => ticks.map(format),
      },
    ],
    series: [
      { label: "Time", value: (plot, _, series, index) => clock(at(plot, series, index) ?? Date.now() / 1000, 8) },
      ...lines.map((line): uPlot.Series => ({
        label: line.label,
        stroke: colour(line.colour),
        fill: colour(line.colour) + "14",
        width: 1.75,
        points: { show: false },
        value: (plot, _, series, index) => shown(format, at(plot, series, index)),
      })),
    ],
  };
}

export function Chart(props: Props) {
  const element = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | null>(null);
  const data: uPlot.AlignedData = [props.times, ...props.lines.map((line) => line.values)];
  useLayoutEffect(() => {
    const box = element.current!;
    const made = (plot.current = new uPlot(options(props, box.clientWidth), data, box));
    const sizes = new ResizeObserver(() => made.setSize({ width: box.clientWidth, height: HEIGHT }));
    sizes.observe(box);
    return () => {
      sizes.disconnect();
      made.destroy();
    };
  }, [useStore(dark), props.lines.map((line) => line.label).join()]);
  useLayoutEffect(() => plot.current!.setData(data));
  const now = props.lines.map((line) => `${line.label} ${shown(props.format, line.values.at(-1))}`).join(", ");
  return (
    <section class="card">
      <div class="card-head">
        <h2>{props.title}</h2>
      </div>
      <div ref={element} class="chart" role="img" aria-label={`${props.title}, now: ${now}`} />
    </section>
  );
}
