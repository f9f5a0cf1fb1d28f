# In each round, a node broadcasts its value, waits for n - f values (including its own), and adopts their mean.
from murmuration import Node, run

ROUNDS = 10


class Mine(Node):
    def start(self, saved=None):
        self.round, self.value, self.heard = 0, self.input, {}
        self.say()

    def message(self, message, sender):
        self.hear(**message)
        self.go_on()

    def say(self):
        self.broadcast({"round": self.round, "value": self.value})
        self.hear(self.round, self.value)

    def hear(self, round, value):
        """Stores a value by round, so that a value that arrives early isn't lost."""
        self.heard.setdefault(round, []).append(value)

    def go_on(self):
        """Completes every round that has enough values."""
        while self.round < ROUNDS and len(self.heard[self.round]) >= len(self.ids) - self.f:
            values = self.heard[self.round]
            self.value = sum(values) / len(values)
            self.round += 1
            if self.round == ROUNDS:
                self.decide(self.value)
            else:
                self.say()


run(Mine)
