// Moves three quarters of the way to the midpoint of the values left after dropping the f lowest and f highest.
export default (values, { own }) => own + 0.75 * ((values[0] + values.at(-1)) / 2 - own);
