# Breaks: decisions are close
from murmuration import Node, run


class Mine(Node):
    def start(self, saved=None):
        self.round, self.heard = 0, [self.input]
        self.broadcast(self.input)

    def message(self, value, sender):
        """Counts messages regardless of which round they belong to."""
        self.heard.append(value)
        if self.round < 4 and len(self.heard) >= len(self.ids) - self.f:
            mean = sum(self.heard) / len(self.heard)
            self.round, self.heard = self.round + 1, [mean]
            if self.round == 4:
                self.decide(mean)
            else:
                self.broadcast(mean)


run(Mine)
