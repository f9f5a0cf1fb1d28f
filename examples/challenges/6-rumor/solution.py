# A node that has the text keeps announcing it until every peer has it too. A node that's missing the text requests it
# from one of the announcers, and tries again at the next announcement if it gets no response.
from murmuration import Node, run

EVERY_MS = 60  # Longer than a round trip.


class Mine(Node):
    def start(self, saved=None):
        self.text, self.asks, self.have, self.told = None, False, set(), False

    def request(self, id, name, args):
        self.learn(args)

    def message(self, message, sender):
        kind = message["kind"]
        if kind == "have":
            self.have.add(sender)
            if self.text is None and not self.asks:
                self.ask(sender)
        if kind == "ask":
            self.send(sender, {"kind": "text", "text": self.text})
        if kind == "text":
            self.learn(message["text"])

    def timer(self, name):
        if name == "ask":
            self.asks = False
        else:
            self.tell()

    def ask(self, peer):
        self.asks = True
        self.send(peer, {"kind": "ask"})
        self.after(EVERY_MS, "ask")

    def learn(self, text):
        if self.text is None:
            self.text = text
            self.decide(text)
            self.tell()

    def tell(self):
        """Announces the text to every peer the first time, and after that only to peers that may lack it."""
        for peer in self.peers:
            if not self.told or peer not in self.have:
                self.send(peer, {"kind": "have"})
        self.told = True
        self.after(EVERY_MS, "tell")


run(Mine)
