# The node that gets the text from the client broadcasts it once.
from murmuration import Node, run


class Mine(Node):
    def start(self, saved=None):
        self.text = None

    def request(self, id, name, args):
        """Called when a client gives this node the text."""
        self.learn(args)
        self.broadcast({"text": args})

    def message(self, message, sender):
        self.learn(message["text"])

    def learn(self, text):
        if self.text is None:
            self.text = text
            self.decide(text)


run(Mine)
