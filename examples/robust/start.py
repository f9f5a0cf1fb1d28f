"""A rule on points. It returns the node's next point, and up to f of the points are lies."""

import numpy as np


def rule(points, f):
    # This is the trimmed mean. `points` has one row per node, starting with the node's own.
    ordered = np.sort(points, axis=0)
    return ordered[f : len(points) - f].mean(axis=0)
