#!/usr/bin/env python3
"""A unique-ids node that polls stdin, handles one message, and sleeps for a millisecond.

Its IDs have 64 bits. Each passes through another node and through lin-kv, and must arrive unchanged.
"""
import json
import select
import sys
import time

name, peer, count = "", "", 0
clients = {}


def send(dest, **body):
    print(json.dumps({"src": name, "dest": dest, "body": body}), flush=True)


while True:
    time.sleep(0.001)
    if not select.select([sys.stdin], [], [], 0)[0]:
        continue
    message = json.loads(sys.stdin.readline())
    body = message["body"]
    if body["type"] == "init":
        name, names = body["node_id"], body["node_ids"]
        peer = names[names.index(name) - 1]
        send(message["src"], type="init_ok", in_reply_to=body["msg_id"])
    elif body["type"] == "generate":
        count += 1
        new_id = (1 << 62) + (int(name[1:]) << 32) + count
        clients[new_id] = message
        send(peer, type="ping", value=new_id)
    elif body["type"] == "ping":
        send(message["src"], type="pong", value=body["value"])
    elif body["type"] == "pong":
        send("lin-kv", type="write", key=body["value"], value=body["value"], msg_id=body["value"])
    elif body["type"] == "write_ok":
        send("lin-kv", type="read", key=body["in_reply_to"], msg_id=0)
    else:
        request = clients.pop(body["value"])
        send(request["src"], type="generate_ok", id=body["value"], in_reply_to=request["body"]["msg_id"])
