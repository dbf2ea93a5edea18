"""Works on the jobs of a share group: python3 worker.py GROUP. NODE_URL is the address of any node."""
import json, os, sys, time, urllib.request

api = f"{os.environ.get('NODE_URL', 'http://127.0.0.1:9644')}/api/v1/share-groups/{sys.argv[1]}"

def post(action, **body):
    with urllib.request.urlopen(f"{api}/{action}", json.dumps(body).encode(), timeout=60) as response:
        return json.load(response)

def process(job):
    if job == "busy": return "release"  # deliver it again
    if job == "bad": return "reject"  # it can never be processed
    return "accept"

while True:
    try:
        for message in post("receive", wait_ms=20_000)["messages"]:
            print(f"{message['value']}, delivery {message['delivery_count']}", flush=True)
            post(process(message["value"]), receipt=message["receipt"])
    except OSError as error:  # a job that is not accepted comes again
        print(error.read().decode() if hasattr(error, "read") else error, file=sys.stderr)
        time.sleep(1)
