/** Converts the convex hull or bounding box of 2D points to an area that a figure can draw. */

export type PlanePoint = readonly [x: number, y: number];

type AreaPoint = readonly [x: number, low: number, high: number];

/** Returns the lower and upper boundaries of the hull or box at each corner's x coordinate, from left to right. */
export function hullArea(
  points: readonly PlanePoint[],
  shape: 'hull' | 'box',
): readonly AreaPoint[] {
  const sorted = points.toSorted((a, b) => a[0] - b[0] || a[1] - b[1]);
  const [first, last] = [sorted[0], sorted.at(-1)];
  if (first === undefined || last === undefined) return [];
  if (shape === 'box') {
    const ys = points.map(([, y]) => y);
    return [first, last].map(([x]) => [x, Math.min(...ys), Math.max(...ys)]);
  }
  const lower = monotoneChain(sorted, 1);
  const upper = monotoneChain(sorted, -1);
  const xs = [...new Set([...lower, ...upper].map(([x]) => x))].toSorted((a, b) => a - b);
  return xs.map((x) => [x, heightAt(lower, x, Math.min), heightAt(upper, x, Math.max)]);
}

/** Andrew's monotone chain algorithm. Returns the lower hull from left to right, or the upper hull if `side` is -1. */
function monotoneChain(sorted: readonly PlanePoint[], side: 1 | -1): readonly PlanePoint[] {
  const hull: PlanePoint[] = [];
  for (const point of sorted) {
    for (;;) {
      const [a, b] = [hull.at(-2), hull.at(-1)];
      if (a === undefined || b === undefined) break;
      const turn = (b[0] - a[0]) * (point[1] - a[1]) - (b[1] - a[1]) * (point[0] - a[0]);
      if (turn * side > 0) break;
      hull.pop();
    }
    hull.push(point);
  }
  return hull;
}

function heightAt(
  line: readonly PlanePoint[],
  x: number,
  choose: (...heights: readonly number[]) => number,
): number {
  const corners = line.filter((point) => point[0] === x).map(([, y]) => y);
  if (corners.length > 0) return choose(...corners);
  const next = line.findIndex((point) => point[0] > x);
  const [a, b] = [line[next - 1], line[next]];
  if (a === undefined || b === undefined) return line[0]?.[1] ?? 0;
  return a[1] + ((b[1] - a[1]) * (x - a[0])) / (b[0] - a[0]);
}
