# In each round, a node waits for values from n - f nodes, discards the f lowest and the f highest, and adopts the mean
# of the rest. Each sender counts only once per round.
from murmuration import Node, run

ROUNDS = 20


class Mine(Node):
    def start(self, saved=None):
        self.round, self.value, self.heard = 0, self.input, {}
        self.say()

    def message(self, message, sender):
        self.hear(message["round"], message["value"], sender)
        self.go_on()

    def say(self):
        self.broadcast({"round": self.round, "value": self.value})
        self.hear(self.round, self.value, self.id)

    def hear(self, round, value, sender):
        """Stores a value by round, so that a value that arrives early isn't lost."""
        self.heard.setdefault(round, {}).setdefault(sender, value)

    def go_on(self):
        """Completes every round that has enough values."""
        while self.round < ROUNDS and len(self.heard[self.round]) >= len(self.ids) - self.f:
            values = sorted(self.heard[self.round].values())
            left = values[self.f : len(values) - self.f]
            self.value = sum(left) / len(left)
            self.round += 1
            if self.round == ROUNDS:
                self.decide(self.value)
            else:
                self.say()


run(Mine)
