// Every node keeps 200 accounts and a journal of everyone's payments, which grows to about 300 entries.
const ACCOUNTS = 200;

function apply({ state }, payment) {
  state.accounts[payment.from].balance -= payment.amount;
  state.accounts[payment.to].balance += payment.amount;
  state.journal.push(payment);
}

export default {
  state: () => ({
    accounts: Array.from({ length: ACCOUNTS }, (_, id) => ({ id, balance: 100 })),
    journal: [],
  }),
  request(node, request) {
    const [from, to] = [0, 1].map(() => Math.floor(node.random() * ACCOUNTS));
    const payment = { from, to, amount: 1 + (request.id % 5) };
    apply(node, payment);
    node.broadcast({ kind: 'payment', payment });
    node.answer(request, true);
  },
  message: (node, { payment }) => apply(node, payment),
  invariants: {
    'no money is lost': ({ nodes }) =>
      nodes.every(
        ({ state }) => state.accounts.reduce((sum, it) => sum + it.balance, 0) === 100 * ACCOUNTS,
      ),
  },
};
