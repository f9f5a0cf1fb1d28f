# Breaks: if a living node has the text, all have it
# Only the first node sends the text, retrying until acknowledged. If that node crashes, no other node takes over.
from murmuration import Node, run


class Mine(Node):
    def start(self, saved=None):
        self.text, self.lacking = None, []

    def request(self, id, name, args):
        self.text, self.lacking = args, list(self.peers)
        self.decide(self.text)
        self.timer("send")

    def timer(self, name):
        for peer in self.lacking:
            self.send(peer, {"text": self.text})
        if self.lacking and self.now < 400:
            self.after(60, "send")

    def message(self, message, sender):
        if "text" not in message:
            self.lacking = [peer for peer in self.lacking if peer != sender]
            return
        if self.text is None:
            self.text = message["text"]
            self.decide(self.text)
        self.send(sender, {"got": True})


run(Mine)
