# Each node numbers its heartbeats and forwards the latest numbers from its peers. A peer counts as alive as long as
# its number keeps increasing.
from murmuration import Node, run

EVERY_MS = 100
SILENCE_MS = 700


class Mine(Node):
    def start(self, saved=None):
        self.beats, self.heard_at, self.dead = {self.id: 0}, {}, set()
        self.after(EVERY_MS, "beat")

    def timer(self, name):
        self.beats[self.id] += 1
        self.broadcast(self.beats)
        for peer in self.peers:
            if peer not in self.dead and self.now - self.heard_at.get(peer, 0) >= SILENCE_MS:
                self.dead.add(peer)
                self.emit("dead", peer)
        self.after(EVERY_MS, "beat")

    def message(self, message, sender):
        for id, beat in message.items():
            if beat > self.beats.get(id, 0):
                self.beats[id], self.heard_at[id] = beat, self.now


run(Mine)
