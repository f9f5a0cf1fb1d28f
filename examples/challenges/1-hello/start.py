# Each node already broadcasts its number. To make it decide, call self.decide(value) exactly once.
from murmuration import Node, run


class Mine(Node):
    def start(self, saved=None):
        self.heard = [self.input]
        self.broadcast({"value": self.input})

    def message(self, message, sender):
        self.heard.append(message["value"])
        # Your code goes here.


run(Mine)
