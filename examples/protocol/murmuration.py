"""Runs a Python class as a node of Murmuration. A class overrides the handlers that it needs:

    from murmuration import Node, run

    class Leader(Node):
        def start(self, saved=None):
            if self.id == self.ids[0]:
                self.broadcast({"value": self.input})

        def message(self, message, sender):
            self.decide(message["value"])

    run(Leader)

Messages are JSON: tuples and sets arrive as lists, and the keys of a dict are all strings or all whole numbers.
What a program prints goes to the log of its node."""

import decimal
import json
import numbers
import random
import sys


class Node:
    def __init__(self, event):
        self.id, self.ids, self.peers = event["self"], event["ids"], event["peers"]
        self.input, self.settings, self.f = event["input"], event["settings"], event["f"]
        self.now = 0  # milliseconds since the run began
        self._date = 0
        self.random = random.Random(event["seed"])  # the same numbers in each run with this seed
        self._effects = []
        self._decided = False
        self._common = {*vars(self), "_common"}

    # What happens to a node.

    def start(self, saved=None):
        """saved: after a restart, what was saved last, or None."""

    def message(self, message, sender): ...

    def timer(self, name): ...

    def request(self, id, name, args):
        """A client asks; self.answer(id, value) answers."""

    def down(self, peer): ...

    def back(self, peer): ...

    # What a node can do.

    def send(self, to, message):
        self._effects.append({"send": to, "message": _sendable(message)})

    def broadcast(self, message):
        for peer in self.peers:
            self.send(peer, message)

    def after(self, ms, name):
        """Calls timer(name) once. Replaces a timer of that name."""
        self._effects.append({"after": ms, "timer": name})

    def cancel(self, name):
        self._effects.append({"cancel": name})

    def decide(self, value=None):
        if self._decided:
            raise RuntimeError(f"{self.id} has decided already")
        self._decided = True
        self._effects.append({"decide": _shown(value)})

    def answer(self, id, value=None):
        self._effects.append({"answer": id, "value": _shown(value)})

    def save(self, value):
        """Keeps a value over a restart. It is on disk before anything that is sent afterwards."""
        self._effects.append({"save": _sendable(value)})

    def emit(self, name, data=None):
        """Writes a fact into the trace, for checks and people."""
        self._effects.append({"emit": name, "data": _shown(data)})

    def time_of_day(self):
        """Like self.now, but the fault `clock` makes it jump."""
        return self._date

    def state(self):
        """What the debugger shows and invariants see: all attributes that the protocol has added."""
        return {name: value for name, value in vars(self).items() if name not in self._common}


def run(protocol, checks=None):
    """checks: functions by name that look at a finished run, and return a list of what is wrong."""
    answers, sys.stdout = sys.stdout, sys.stderr
    node = None
    for line in sys.stdin:
        told = json.loads(line, object_hook=_received)
        event = told["event"]
        kind = event.pop("kind")
        if kind == "init":
            node, saved = protocol(event), event.get("saved")
            answer = {"effects": []}
        elif kind == "check":
            answer = {"violations": {name: check(event["run"]) for name, check in (checks or {}).items()}}
        else:
            node.now, node._date = told["now"], told.get("date", told["now"])
            # Handlers are looked up in the class, as an attribute may be called state, message or timer too.
            if kind == "start":
                type(node).start(node, saved)
            elif kind == "message":
                type(node).message(node, event["message"], event["from"])
            elif kind == "timer":
                type(node).timer(node, event["timer"])
            else:
                getattr(type(node), kind)(node, **event)
            answer = {"effects": node._effects, "state": type(node).state(node)}
            node._effects = []
        try:
            line = json.dumps(answer, default=_shown)
        except (TypeError, ValueError, RecursionError):
            line = json.dumps(_shown(answer))
        print(line, file=answers, flush=True)


_SIMPLE = (str, int, float, type(None))
_NUMBERED = "__keys_are_numbers__"


def _sendable(value):
    """A copy, since the program may change the value after it was sent."""
    if isinstance(value, _SIMPLE):
        return value
    if isinstance(value, (list, tuple, set, frozenset)):
        return [_sendable(item) for item in _in_order(value)]
    if not isinstance(value, dict):
        raise TypeError(f"no message can carry a {type(value).__name__}: send numbers, strings, lists and dicts")
    copy = {key: _sendable(item) for key, item in value.items()}
    if all(isinstance(key, str) for key in copy):
        return copy
    if all(type(key) is int for key in copy):
        return {**copy, _NUMBERED: True}
    raise TypeError("the keys of a dict in a message must be all strings, or all whole numbers")


def _received(fields):
    return {int(key): item for key, item in fields.items()} if fields.pop(_NUMBERED, False) else fields


def _shown(value, enclosing=()):
    """Any value as JSON, for checks and people."""
    if isinstance(value, _SIMPLE):
        return value
    if isinstance(value, (numbers.Real, decimal.Decimal)):
        return float(value)
    if id(value) in enclosing or len(enclosing) > 100 or isinstance(value, Node):
        return "[Circular]"
    within = (*enclosing, id(value))
    if isinstance(value, (list, tuple, set, frozenset)):
        return [_shown(item, within) for item in _in_order(value)]
    if isinstance(value, dict):
        return {key if isinstance(key, _SIMPLE) else str(key): _shown(item, within) for key, item in value.items()}
    if type(value).__repr__ is object.__repr__:
        return _shown(getattr(value, "__dict__", type(value).__name__), within)
    return str(value)


def _in_order(items):
    if not isinstance(items, (set, frozenset)):
        return items
    try:
        return sorted(items)
    except TypeError:
        return sorted(items, key=repr)


if __name__ == "__main__":
    # python3 murmuration.py mine.py: files beside mine.py can be imported, but hide no standard module.
    import os
    import runpy

    sys.path.append(os.path.dirname(os.path.abspath(sys.argv[1])))
    runpy.run_path(sys.argv[1], run_name="__main__")
