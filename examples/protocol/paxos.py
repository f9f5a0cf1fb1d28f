"""Single-decree Paxos (Lamport 2001). Clients propose commands, and every client learns which one was chosen. A node
can propose once it has promises from a majority, and a command is chosen once a majority has accepted it. Use the `bug`
setting to inject a bug."""

from murmuration import Node, run


class Paxos(Node):
    def start(self, saved=None):
        # A ballot is [round, node ID], so no two nodes share one. Higher ballots override lower ones.
        self.promised, self.accepted = saved or ([0, ""], None)
        self.ballot, self.promises, self.accepts = None, {}, set()
        self.chosen, self.waiting = None, {}
        self.bug = self.settings.get("bug")

    def keep(self):
        """Saves the acceptor's state. Call this before sending any message that depends on it."""
        if self.bug != "nothing saved":
            promised = [0, ""] if self.bug == "promise not saved" else self.promised
            self.save([promised, self.accepted])

    def majority(self):
        return len(self.ids) // 2 + (0 if self.bug == "quorum" else 1)

    def tell(self, to, message):
        if to == self.id:
            self.message(message, to)
        else:
            self.send(to, message)

    def tell_all(self, message):
        for to in self.ids:
            self.tell(to, message)

    def request(self, id, name, args):
        self.waiting[id] = f"{name} {id}"
        if self.chosen is None:
            self.propose()
        else:
            self.learn(self.chosen)

    def timer(self, name):
        if self.chosen is None and self.waiting:
            self.propose()

    def propose(self):
        self.promised = self.ballot = [self.promised[0] + 1, self.id]
        self.promises, self.accepts = {}, set()
        self.keep()
        # Randomize the timeout so that two proposers don't keep preempting each other.
        self.after(50 + 100 * self.random.random(), "again")
        self.tell_all({"kind": "prepare", "ballot": self.ballot})

    def message(self, message, sender):
        kind, ballot = message["kind"], message.get("ballot")
        if kind == "prepare" and ballot >= self.promised:
            self.promised = ballot
            self.keep()
            self.tell(sender, {"kind": "promise", "ballot": ballot, "accepted": self.accepted})
        elif kind == "promise" and ballot == self.ballot and len(self.promises) < self.majority() and self.waiting:
            self.promises[sender] = message["accepted"]
            if len(self.promises) == self.majority():
                self.tell_all({"kind": "accept", "ballot": ballot, "command": self.command()})
        elif kind == "accept" and ballot >= self.promised:
            self.promised, self.accepted = ballot, [ballot, message["command"]]
            self.keep()
            self.tell(sender, {"kind": "accepted", "ballot": ballot, "command": message["command"]})
        elif kind == "accepted" and ballot == self.ballot:
            self.accepts.add(sender)
            if len(self.accepts) == self.majority():
                self.tell_all({"kind": "chosen", "command": message["command"]})
        elif kind == "chosen":
            self.learn(message["command"])

    def command(self):
        """Returns the command to propose. Prefers the highest-ballot accepted command, which may already be chosen."""
        earlier = [accepted for accepted in self.promises.values() if accepted]
        own = next(iter(self.waiting.values()))
        return own if not earlier or self.bug == "own command" else max(earlier)[1]

    def learn(self, command):
        self.chosen = self.chosen or command
        for id in self.waiting:
            self.answer(id, self.chosen)
        self.waiting = {}


run(Paxos)
