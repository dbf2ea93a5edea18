"""The command line, the REST API and the metrics of a node with many topics, groups and queues."""
import contextlib
import json
import re
import statistics
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from http.client import HTTPConnection

from harness import load, tools
from harness.cluster import MILLRACE
from harness.protocol import batch_of
from harness.system import Failed, until
from harness.table import Row, Step, Table

TOPICS, QUEUES = 10_000, 1000  # each topic has a group
WIDE_TOPICS, WIDE_PARTITIONS = 100, 100  # the other topics have one partition
CLIENTS, REPETITIONS = 16, 3
COMMANDS = {
    "topics": "topic list", "groups": "group list", "queues": "queue list", "dlq": "dlq list", "nodes": "node list",
    "cluster": "cluster describe", "why_group": "why group0", "why_topic": "why topic0", "why_queue": "why queue0",
}
ROUTES = {
    "topics": "topics", "groups": "consumer-groups", "queues": "queues", "dlq": "dlq", "nodes": "nodes",
    "cluster": "cluster", "why_group": "consumer-groups/group0/why", "why_topic": "topics/topic0/why",
    "why_queue": "consumer-groups/queue0/why", "consumers": "topics/topic0/consumers", "storage": "storage",
}


def request(cluster, path, body=None):
    with contextlib.closing(HTTPConnection("127.0.0.1", cluster.http_port(), timeout=120)) as connection:
        connection.request("POST" if body else "GET", path, body and json.dumps(body),
                           {"Content-Type": "application/json"})
        response = connection.getresponse()
        text = response.read().decode()
    if response.status >= 300:
        raise Failed(f"{path}: {response.status} {text}")
    return text


def command(cluster, words):
    launcher = tools.MILLRACE_JARS.parent / "bin/millrace"
    ended = subprocess.run([launcher, *words.split(), "--bootstrap", cluster.bootstrap], capture_output=True, text=True)
    if not ended.stdout or (ended.returncode and not words.startswith("why")):  # why exits with 1 if it finds a cause
        raise Failed(f"{words}: {ended.stderr}")


def populate(cluster):
    """Every partition has a record that its group or queue has not read, and every group has a member."""
    count, batch = cluster.options.count, batch_of(b"x" * 100)

    def add_topic(number):
        topic, group = f"topic{number}", f"group{number}"
        partitions = range(WIDE_PARTITIONS if number < count(WIDE_TOPICS) else 1)
        with cluster.connect() as connection:
            error, message = connection.create_topic(topic, len(partitions), 1, {})
            if error:
                raise Failed(f"creating a topic: error {error} {message}")
            until(lambda: len(connection.produce(topic, partitions, batch)) == len(partitions), 60, "a record")
            until(lambda: connection.commit(group, topic, partitions, 0), 60, "a commit")
            until(lambda: connection.join(group, topic, partitions), 60, "a member")

    def add_queue(number):
        request(cluster, "/api/v1/queues", {"name": f"queue{number}", "num_partitions": 1})
        cluster.write_to_each(f"queue{number}", 1)

    with ThreadPoolExecutor(CLIENTS) as clients:
        list(clients.map(add_queue, range(count(QUEUES))))  # these also create the topics of the coordinators
        list(clients.map(add_topic, range(count(TOPICS))))


def timed(action, *arguments):
    times = []
    for _ in range(REPETITIONS):
        began = time.monotonic()
        action(*arguments)
        times.append(time.monotonic() - began)
    return {"first_s": times[0], "median_s": statistics.median(times)}


def response_times(cluster):
    populate(cluster)
    load.wait_until_quiet(cluster)
    for name, route in ROUTES.items():
        yield f"rest_{name}", timed(request, cluster, f"/api/v1/{route}")
    for name, words in COMMANDS.items():
        yield f"cli_{name}", timed(command, cluster, words)
    yield "scrape", timed(request, cluster, "/metrics")
    metrics = request(cluster, "/metrics")
    groups = set(re.findall(r'^millrace_group_lag_records\{group="(\w+)"', metrics, re.M))
    yield "scrape", {"MB": len(metrics) / 1e6, "groups": len(groups)}


TABLE = Table(
    "Tools with 10,000 topics, 10,000 groups and 1,000 queues",
    [MILLRACE.column],
    [Step([MILLRACE], response_times)],
    [*(Row(f"`{words}`", f"cli_{name} rest_{name}", "command line; REST, s", "median_s")
       for name, words in COMMANDS.items()),
     Row("the groups that read a topic", "rest_consumers", "REST, s", "median_s"),
     Row("the storage of all topics", "rest_storage", "REST, s", "median_s"),
     Row("a scrape of the metrics", "scrape", "s; MB; groups with a lag", "median_s", "MB", "groups")])
