# After round 0, each node calculates how many rounds it needs. After its last round, the node announces its final
# value, which the other nodes reuse in their remaining rounds.
from math import ceil, log

from murmuration import Node, run

LEFT = 1 / 4  # The fraction of the spread left after a round, since any two nodes share 3 of their 4 values.


class Mine(Node):
    def start(self, saved=None):
        self.round, self.value, self.heard, self.last, self.rounds = 0, self.input, {}, {}, 1
        self.say()

    def message(self, message, sender):
        self.hear(message["round"], message["value"], sender)
        if message["last"]:
            self.last[sender] = message
        self.go_on()

    def say(self):
        self.broadcast({"round": self.round, "value": self.value, "last": self.round == self.rounds})
        self.hear(self.round, self.value, self.id)

    def hear(self, round, value, sender):
        self.heard.setdefault(round, {})[sender] = value

    def values_of(self):
        """Returns the values received for this round, plus the final values of nodes that stopped in earlier rounds."""
        stopped = {id: last["value"] for id, last in self.last.items() if last["round"] < self.round}
        return sorted({**self.heard.get(self.round, {}), **stopped}.values())

    def go_on(self):
        while self.round < self.rounds:
            values = self.values_of()
            if len(values) < len(self.ids) - self.f:
                return
            if self.round == 0:
                distance = values[-1] - values[0]
                quarters = log(self.settings["within"] / distance) / log(LEFT) if distance > 0 else 0
                self.rounds = 1 + max(0, ceil(quarters))
                # Discard the extremes, so that the remaining values are within the range that each node saw.
                values = values[self.f : len(values) - self.f]
            self.value = sum(values) / len(values)
            self.round += 1
            self.say()
            if self.round == self.rounds:
                self.decide(self.value)


run(Mine)
