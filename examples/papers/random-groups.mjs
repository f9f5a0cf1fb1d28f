// In each round, some nodes fail, and the rest are dealt into groups in a random order. Each group takes its mean.
export default (_values, { self, own, neighbours, shared, settings: { size, failure } }) => {
  const values = { ...neighbours, [self]: own };
  const order = Object.keys(values)
    .filter((id) => shared('fails', id) >= failure)
    .toSorted((a, b) => shared('place', a) - shared('place', b));
  if (!order.includes(self)) return own;
  const groups = Math.max(1, Math.floor(order.length / size));
  const group = order.filter((_, place) => place % groups === order.indexOf(self) % groups);
  return group.reduce((sum, id) => sum + values[id], 0) / group.length;
};
