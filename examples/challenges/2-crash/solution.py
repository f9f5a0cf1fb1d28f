# Each node broadcasts its number and decides as soon as it has n - f numbers, because the rest may never arrive.
from murmuration import Node, run


class Mine(Node):
    def start(self, saved=None):
        self.heard = [self.input]
        self.broadcast({"value": self.input})

    def message(self, message, sender):
        self.heard.append(message["value"])
        if len(self.heard) == len(self.ids) - self.f:
            self.decide(sum(self.heard) / len(self.heard))


run(Mine)
