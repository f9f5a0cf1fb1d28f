// Moves a node's value 75% of the way to the midpoint of `values`, which excludes the f lowest and f highest values.
export default (values, { own }) => own + 0.75 * ((values[0] + values.at(-1)) / 2 - own);
