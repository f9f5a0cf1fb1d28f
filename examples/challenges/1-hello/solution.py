# Each node broadcasts its number and decides on the mean once it has heard from every other node.
from murmuration import Node, run


class Mine(Node):
    def start(self, saved=None):
        self.heard = [self.input]
        self.broadcast({"value": self.input})

    def message(self, message, sender):
        self.heard.append(message["value"])
        if len(self.heard) == len(self.ids):
            self.decide(sum(self.heard) / len(self.heard))


run(Mine)
