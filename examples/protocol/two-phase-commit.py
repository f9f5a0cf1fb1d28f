"""Two-phase commit (Gray 1978). Either all nodes commit or none do. The first node collects the votes and commits if
they're all yes. The program reads JSON events from stdin and writes their effects to stdout, so log to stderr."""
import json, sys


def init(event):
    # The event has a "saved" field only after a restart. It holds the last saved value, or null.
    saved = event.get("saved") or {"vote": "no" if "saved" in event else None, "outcome": None}
    return {**event, **saved, "votes": {}, "told": [event["self"]]}


def start(node):
    first = node["self"] == node["ids"][0]
    if node["outcome"] is not None:
        return [{"decide": node["outcome"]}] + (tell(node) if first else [])
    if first:
        return vote(node) + count(node, node["self"], node["vote"]) + tell(node)
    # A node that restarts without having voted can safely abort, because no node commits without its vote.
    return vote(node) if node["vote"] == "no" else []


def vote(node):
    if node["vote"] is None:
        node["vote"] = "yes" if node["input"] >= node["settings"]["refuseBelow"] else "no"
    return save(node) if node["vote"] == "yes" else finish(node, "abort")


def count(node, voter, answer):
    node["votes"][voter] = answer
    if answer == "no":
        return finish(node, "abort")
    return finish(node, "commit") if len(node["votes"]) == len(node["ids"]) else []


def finish(node, outcome):
    if node["outcome"] is not None:
        return []
    node["outcome"] = outcome
    return save(node) + [{"decide": outcome}]


def save(node):
    return [{"save": {"vote": node["vote"], "outcome": node["outcome"]}}]


def tell(node):
    """Resends the vote request until every node votes, then resends the outcome until every node acknowledges it."""
    outcome = node["outcome"]
    reached = node["votes"] if outcome is None else node["told"]
    message = {"kind": "prepare"} if outcome is None else {"kind": "outcome", "outcome": outcome}
    sends = [{"send": peer, "message": message} for peer in node["peers"] if peer not in reached]
    return sends + [{"after": node["settings"]["everyMs"], "timer": "tell"}] if sends else []


def receive(node, message, sender):
    kind = message["kind"]
    if kind == "prepare":
        return vote(node) + [{"send": sender, "message": {"kind": "vote", "vote": node["vote"]}}]
    if kind == "vote":
        return count(node, sender, message["vote"])
    if kind == "outcome":
        return finish(node, message["outcome"]) + [{"send": sender, "message": {"kind": "done"}}]
    node["told"].append(sender)
    return []


def handle(node, event):
    if event["kind"] == "start":
        return start(node)
    if event["kind"] == "timer":
        return tell(node)
    return receive(node, event["message"], event["from"]) if event["kind"] == "message" else []


def atomic(run):
    committed = [node["id"] for node in run["nodes"] if node["decision"] == "commit"]
    aborted = [node["id"] for node in run["nodes"] if node["decision"] == "abort"]
    against = [node["id"] for node in run["nodes"] if node["input"] < run["settings"]["refuseBelow"]]
    mixed = [f"{', '.join(committed)} committed, but {', '.join(aborted)} aborted"] if committed and aborted else []
    return mixed + [f"{node} voted no, but {committed[0]} committed" for node in against if committed]


node = None
for line in sys.stdin:
    event = json.loads(line)["event"]
    if event["kind"] == "init":
        node, answer = init(event), {}
    elif event["kind"] == "check":
        answer = {"violations": {"atomic": atomic(event["run"])}}
    else:
        answer = {"effects": handle(node, event)}
    print(json.dumps(answer), flush=True)
