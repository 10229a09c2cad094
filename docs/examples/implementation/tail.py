# The last server of the chain as a program. It has the same bug as tail.ts.
import json
import sys


def step(state: dict, event: dict) -> dict:
    if event["type"] == "init":
        state.update({"serial": 0, "value": None, **(event["saved"] or {})})
        return {"state": state}
    serial = event["serial"]
    value = (state if event["type"] == "GET" else event)["value"]
    send = [{"to": "client", "message": {"type": "REPLY", "serial": serial, "value": value}}]
    if event["type"] == "GET" or serial <= state["serial"]:
        return {"state": state, "send": send}
    state.update(serial=serial, value=value)
    return {"state": state, "save": {"serial": serial}, "send": send}


instances: dict = {}
for line in sys.stdin:
    request = json.loads(line)
    for instance in request["closed"]:
        instances.pop(instance, None)
    output = step(instances.setdefault(request["instance"], {}), request["input"])
    print(json.dumps({"id": request["id"], **output}), flush=True)
