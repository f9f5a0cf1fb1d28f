#!/usr/bin/env python3
# An echo node in Python that uses no client library. It writes one response line for each request line.
import json, sys

for number, line in enumerate(sys.stdin):
    message = json.loads(line)
    body, reply = message["body"], {"msg_id": number, "in_reply_to": message["body"]["msg_id"]}
    reply |= {"type": "init_ok"} if body["type"] == "init" else {"type": "echo_ok", "echo": body["echo"]}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
