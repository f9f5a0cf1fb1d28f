// A node moves toward each neighbor's value by a fixed step, but in each round, a link can fail.
export default (values, { own, neighbours, settings }) => {
  const received = Object.values(neighbours).filter(() => Math.random() >= settings.failure);
  return received.reduce((next, value) => next + settings.step * (value - own), own);
};
