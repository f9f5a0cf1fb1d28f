"""Runs a Python class as a Murmuration node. Subclass Node and override the handlers that you need:

    from murmuration import Node, run

    class Leader(Node):
        def start(self, saved=None):
            if self.id == self.ids[0]:
                self.broadcast({"value": self.input})

        def message(self, message, sender):
            self.decide(message["value"])

    run(Leader)

Messages are sent as JSON, so tuples and sets arrive as lists. A dict's keys must be all strings or all integers.
Anything that the program prints goes to the node's log."""

import decimal
import json
import numbers
import random
import sys


class Node:
    def __init__(self, event):
        self.id, self.ids, self.peers = event["self"], event["ids"], event["peers"]
        self.input, self.settings, self.f = event["input"], event["settings"], event["f"]
        self.now = 0  # milliseconds since the run started
        self._date = 0
        self.random = random.Random(event["seed"])  # seeded, so that runs are repeatable
        self._effects = []
        self._decided = False
        self._common = {*vars(self), "_common"}

    # Event handlers

    def start(self, saved=None):
        """Called at startup. After a restart, `saved` is the last saved value, or None."""

    def message(self, message, sender): ...

    def timer(self, name): ...

    def request(self, id, name, args):
        """Handles a client request. Respond with self.answer(id, value)."""

    def down(self, peer): ...

    def back(self, peer): ...

    # Actions

    def send(self, to, message):
        self._effects.append({"send": to, "message": _sendable(message)})

    def broadcast(self, message):
        for peer in self.peers:
            self.send(peer, message)

    def after(self, ms, name):
        """Calls timer(name) once, after `ms` milliseconds. Replaces any timer with the same name."""
        self._effects.append({"after": ms, "timer": name})

    def cancel(self, name):
        self._effects.append({"cancel": name})

    def decide(self, value=None):
        if self._decided:
            raise RuntimeError(f"{self.id} has already decided")
        self._decided = True
        self._effects.append({"decide": _shown(value)})

    def answer(self, id, value=None):
        self._effects.append({"answer": id, "value": _shown(value)})

    def save(self, value):
        """Persists a value across restarts. It's written to disk before any later message is sent."""
        self._effects.append({"save": _sendable(value)})

    def emit(self, name, data=None):
        """Records an event in the trace, for use in checks and debugging."""
        self._effects.append({"emit": name, "data": _shown(data)})

    def time_of_day(self):
        """Returns the wall-clock time. Unlike self.now, it jumps when a `clock` fault is injected."""
        return self._date

    def state(self):
        """Returns the state that the debugger and invariants see: every attribute that the protocol added."""
        return {name: value for name, value in vars(self).items() if name not in self._common}


def run(protocol, checks=None):
    """Runs the node. `checks` maps names to functions that take a finished run and return a list of violations."""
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
            # Look up handlers on the class, because an instance attribute might also be named state, message, or timer.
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
    """Returns a serializable copy, because the program might modify the value after sending it."""
    if isinstance(value, _SIMPLE):
        return value
    if isinstance(value, (list, tuple, set, frozenset)):
        return [_sendable(item) for item in _in_order(value)]
    if not isinstance(value, dict):
        raise TypeError(f"A {type(value).__name__} can't be serialized. Use numbers, strings, lists, and dicts instead.")
    copy = {key: _sendable(item) for key, item in value.items()}
    if all(isinstance(key, str) for key in copy):
        return copy
    if all(type(key) is int for key in copy):
        return {**copy, _NUMBERED: True}
    raise TypeError("This dict can't be serialized. Its keys must be all strings or all integers.")


def _received(fields):
    return {int(key): item for key, item in fields.items()} if fields.pop(_NUMBERED, False) else fields


def _shown(value, enclosing=()):
    """Converts any value to JSON-compatible data for checks and display."""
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
    # Usage: python3 murmuration.py mine.py. Files next to mine.py can be imported, but can't shadow standard modules.
    import os
    import runpy

    sys.path.append(os.path.dirname(os.path.abspath(sys.argv[1])))
    runpy.run_path(sys.argv[1], run_name="__main__")
