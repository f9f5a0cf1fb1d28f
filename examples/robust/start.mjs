// A rule on points. It returns the node's next point, and up to f of the points are lies.
export default (points, { f }) =>
  // This is the trimmed mean. `points` starts with the node's own.
  points[0].map((_, k) => {
    const ordered = points.map((point) => point[k]).toSorted((a, b) => a - b);
    const kept = ordered.slice(f, points.length - f);
    return kept.reduce((sum, x) => sum + x / kept.length, 0);
  });
