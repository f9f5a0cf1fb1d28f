# Each node sends heartbeats and declares a peer dead if the peer has been silent for too long.
from murmuration import Node, run

EVERY_MS = 100
SILENCE_MS = 700


class Mine(Node):
    def start(self, saved=None):
        self.heard_at, self.dead = {}, set()
        self.after(EVERY_MS, "beat")

    def timer(self, name):
        self.broadcast("alive")
        for peer in self.peers:
            if peer not in self.dead and self.now - self.heard_at.get(peer, 0) >= SILENCE_MS:
                self.dead.add(peer)
                self.emit("dead", peer)
        self.after(EVERY_MS, "beat")

    def message(self, message, sender):
        self.heard_at[sender] = self.now


run(Mine)
