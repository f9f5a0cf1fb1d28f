// A second-order iteration: x(t + 1) = omega W x(t) + (1 - omega) x(t - 1), where W gives each neighbor a weight of 1/4.
let before;

export default (_values, { own, neighbours, settings: { omega } }) => {
  const mixed = Object.values(neighbours).reduce((sum, x) => sum + (x - own) / 4, own);
  const next = before === undefined ? mixed : omega * mixed + (1 - omega) * before;
  before = own;
  return next;
};
