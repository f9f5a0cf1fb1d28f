// n3 is silent, n2 sends everyone the lowest value, and n1 pushes each node toward its nearer extreme.
export default ({ self, to, heard, heardFrom }) => {
  const [low, high] = [heard[0], heard.at(-1)];
  if (self === 'n3') return null;
  if (self === 'n2') return low;
  return heardFrom[to] > (low + high) / 2 ? high : low;
};
