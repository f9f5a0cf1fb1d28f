// Pulls every point to within `settings.radius` of the node's own point and averages them, then repeats around the
// result, for `settings.steps` steps in all. Karimireddy et al. (2021). The ByzFL library
// (github.com/LPD-EPFL/byzfl) starts from zero instead, and then from its last result.
import { direction, distance, mean } from './points.mjs';

function clip(point, center, radius) {
  if (distance(center, point) <= radius) return point;
  return direction(center, point).map((x, k) => center[k] + radius * x);
}

export default (points, { own, settings: { radius = 0.1, steps = 1 } }) => {
  let center = own;
  for (let step = 0; step < steps; step++) {
    center = mean(points.map((point) => clip(point, center, radius)));
  }
  return center;
};
