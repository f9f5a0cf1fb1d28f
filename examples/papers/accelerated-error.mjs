const mean = (xs) => xs.reduce((sum, x) => sum + x) / xs.length;

export default {
  meanSquaredError({ values }) {
    const target = mean(values[0]);
    return values.map((xs) => mean(xs.map((x) => (x - target) ** 2)));
  },
};
