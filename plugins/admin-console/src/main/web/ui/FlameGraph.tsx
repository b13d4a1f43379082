// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { BarController, BarElement, Chart, LinearScale, type Plugin } from "chart.js";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Schemas } from "../api/types";
import { useStore } from "../store";
import { percent } from "../text/format";
import { visible } from "../text/visible";
import { dark } from "../theme";
import "./FlameGraph.css";
import { Text } from "./Text";

Chart.register(BarController, BarElement, LinearScale);

type Frame = Schemas["ProfileFrame"];

/** A frame as a floating bar: `x` is its range of the total, and `y` its depth. */
interface Bar {
  x: [number, number];
  y: number;
  frame: Frame;
}

const ROW_PIXELS = 19;
const PADDING_PIXELS = 4;

function layOut(frame: Frame, start = 0, depth = 0, bars: Bar[] = []): Bar[] {
  bars.push({ x: [start, start + frame.value], y: depth, frame });
  for (const child of frame.children) {
    layOut(child, start, depth + 1, bars);
    start += child.value;
  }
  return bars;
}

/** Keeps the callers and callees of a bar, and cuts the callers to its width. */
function zoomedTo({ x: [from, to] }: Bar, bars: Bar[]): Bar[] {
  return bars
    .filter(({ x }) => x[0] < to && x[1] > from)
    .map((it) => ({ ...it, x: [Math.max(from, it.x[0]), Math.min(to, it.x[1])] }));
}

const matches = (frame: Frame, search: string) => !!search && frame.name.toLowerCase().includes(search.toLowerCase());

/** Counts each stack once, however many of its frames match. */
function matchingValue(frame: Frame, search: string): number {
  return matches(frame, search) ? frame.value : frame.children.reduce((sum, it) => sum + matchingValue(it, search), 0);
}

function colorOf(frame: Frame, search: string, isDark: boolean): string {
  const lightness = isDark ? 28 : 78;
  if (search) return `hsl(300, ${matches(frame, search) ? 70 : 0}%, ${lightness}%)`;
  const hue = frame.name.startsWith("io.mortise.") ? 170 : /^(javax?|jdk|sun)\./.test(frame.name) ? 35 : 215;
  return `hsl(${hue}, 55%, ${lightness}%)`;
}

/** Writes the class and method on each bar that has room. */
function labels(bars: Bar[]): Plugin<"bar"> {
  return {
    id: "labels",
    afterDatasetsDraw({ ctx, canvas, scales }) {
      const style = getComputedStyle(canvas);
      Object.assign(ctx, { font: `11px ${style.fontFamily}`, fillStyle: style.color, textBaseline: "middle" });
      const letterPixels = ctx.measureText("m").width;
      for (const { x, y, frame } of bars) {
        const [left, right] = x.map((it) => scales.x.getPixelForValue(it));
        const room = Math.floor((right - left - 2 * PADDING_PIXELS) / letterPixels);
        if (room < 4) continue;
        const name = visible(frame.name.split(".").slice(-2).join("."));
        ctx.fillText(
          name.length > room ? `${name.slice(0, room - 1)}…` : name,
          left + PADDING_PIXELS,
          scales.y.getPixelForValue(y),
        );
      }
    },
  };
}

/** A call tree with its root at the top. Give it a new key for a new tree. */
export function FlameGraph({
  root,
  search,
  format,
}: {
  root: Frame;
  search: string;
  format: (value: number) => string;
}) {
  const canvas = useRef<HTMLCanvasElement>(null);
  const isDark = useStore(dark);
  const all = useMemo(() => layOut(root), [root]);
  const [focus, setFocus] = useState(all[0]);
  const [hovered, setHovered] = useState<Frame>();
  const bars = useMemo(() => zoomedTo(focus, all), [focus, all]);
  const rows = bars.reduce((deepest, it) => Math.max(deepest, it.y), 0) + 1;
  useEffect(() => {
    const chart = new Chart<"bar", Bar[]>(canvas.current!, {
      type: "bar",
      data: {
        datasets: [
          {
            data: bars,
            backgroundColor: bars.map((it) => colorOf(it.frame, search, isDark)),
            barThickness: ROW_PIXELS - 1,
            borderWidth: { right: 1 },
            borderColor: "transparent",
            borderSkipped: false,
            inflateAmount: 0,
            grouped: false,
          },
        ],
      },
      options: {
        indexAxis: "y",
        animation: false,
        maintainAspectRatio: false,
        scales: {
          x: { type: "linear", display: false, min: focus.x[0], max: focus.x[1] },
          y: { type: "linear", display: false, min: -0.5, max: rows - 0.5, reverse: true, offset: false },
        },
        onHover: (_, [hit]) => setHovered(hit && bars[hit.index].frame),
        onClick: (_, [hit]) => hit && setFocus(all.find((it) => it.frame === bars[hit.index].frame)!),
      },
      plugins: [labels(bars)],
    });
    return () => chart.destroy();
  }, [bars, search, isDark]);
  const shown = hovered ?? focus.frame;
  return (
    <div class="flame">
      <div class="flame-status">
        <span>
          <Text value={shown.name} most={300} />: {format(shown.value)}, {percent(shown.value / root.value)}
        </span>
        <strong role="status">{search && `${percent(matchingValue(root, search) / root.value)} match`}</strong>
        <button disabled={focus === all[0]} onClick={() => setFocus(all[0])}>
          Reset zoom
        </button>
      </div>
      <div class="flame-rows" style={{ height: `${rows * ROW_PIXELS}px` }} onMouseLeave={() => setHovered(undefined)}>
        <canvas ref={canvas} role="img" aria-label="Flame graph" />
      </div>
      <small>Callers are above their callees. Click a frame to zoom. Green is Mortise, orange is the JDK.</small>
    </div>
  );
}
