// Finds the point with the smallest sum of distances to all points. Weiszfeld's method repeats an average with weights
// of 1 / distance, which the ByzFL library (github.com/LPD-EPFL/byzfl) does only three times by default. Here, the closest
// point is handled separately, which avoids dividing by 0 and lets the search land exactly on one of the points.
import median from './median.mjs';
import { direction, distance, mean, nearest } from './points.mjs';

const move = (point, way, length) => point.map((x, k) => x + way[k] * length);

export default (points) => {
  let guess = median(points);
  for (let step = 0; step < 1000; step++) {
    const [closest] = nearest(points, guess, 1);
    const others = points.filter((point) => point.some((x, k) => x !== closest[k]));
    if (others.length === 0) return closest;

    // The weighted average of the others. The limit of 1e300 keeps the total weight above 0.
    const weight = others.reduce((sum, p) => sum + 1 / Math.min(distance(guess, p), 1e300), 0);
    const way = mean(others.map((p) => direction(guess, p)));
    const target = move(guess, way, others.length / weight);

    // Each copy of the closest point pulls the average 1 / weight toward itself, but never past itself.
    const pull = (points.length - others.length) / weight;
    const next =
      distance(target, closest) <= pull ? closest : move(target, direction(target, closest), pull);
    const rounding = Number.EPSILON * Math.hypot(...guess);
    if (distance(guess, next) <= 1e-10 / weight + rounding) return next;
    guess = next;
  }
  return guess;
};
