"""Kubernetes for tests: a real control plane, with the stand-ins of pods.py and services.py. There is no kubelet."""

import json
import os
import signal
import threading
import time
import traceback
from pathlib import Path

from containers import until
from control_plane import ControlPlane
from pods import Pod
from services import Services

MACHINES = ["machine-a", "machine-b", "machine-c"]


def step(text):
    print(time.strftime("%T"), text, flush=True)


def in_background(task):
    """An exception in the task ends the test."""
    def run():
        try:
            task()
        except Exception:
            traceback.print_exc()
            os.kill(os.getpid(), signal.SIGINT)
    thread = threading.Thread(target=run, daemon=True)
    thread.start()
    return thread


class Cluster:
    """
    images         by name, the directories that are mounted over the image of the engine
    pods           the newest pod of each name
    unschedulable  the names of pods that stay pending
    """

    def __init__(self, engine):
        signal.signal(signal.SIGINT, signal.default_int_handler)
        self.engine = engine
        self.work = Path(engine.work)
        self.images = {tag: {} for tag in engine.tags}
        self.pods = {}
        self.unschedulable = set()
        self.api = ControlPlane(self.work)
        self.services = Services(self.api, engine)
        for name in MACHINES:
            self.api.request("POST", "/api/v1/nodes", {
                "metadata": {"name": name, "labels": {"topology.kubernetes.io/zone": "zone-" + name[-1]}},
                "status": {"addresses": [{"type": "InternalIP", "address": self.services.address_of(name)}]}})
        self.closed = threading.Event()
        self.thread = in_background(self._follow_api)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.closed.set()
        self.thread.join()
        for pod in self.pods.values():
            pod.is_killed = True
        self.api.stop()

    def _follow_api(self):
        while not self.closed.wait(1):
            for manifest in self.api.get("pods")["items"]:
                name = manifest["metadata"]["name"]
                if "nodeName" in manifest["spec"]:
                    if "deletionTimestamp" in manifest["metadata"]:
                        self.pods[name].is_deleted.set()
                elif name not in self.unschedulable:
                    ordinal = int(manifest["metadata"]["labels"].get("apps.kubernetes.io/pod-index", 0))
                    pod = self.pods[name] = Pod(self, manifest, MACHINES[ordinal % len(MACHINES)])
                    step("  %s runs as %s" % (name, pod.container.name))
                    in_background(pod.run)
            self.services.update()

    def await_rollout(self):
        """Until each StatefulSet has exactly its pods, all of them up to date and ready."""
        def is_complete(item):
            status = item["status"]
            counts = {status.get(count, 0) for count in ("replicas", "updatedReplicas", "readyReplicas")}
            pods = [self.pods.get("%s-%d" % (item["metadata"]["name"], n)) for n in range(item["spec"]["replicas"])]
            return (status.get("observedGeneration") == item["metadata"]["generation"] and counts == {len(pods)}
                    and all(pod and pod.is_ready and not pod.is_killed and not pod.is_deleted.is_set() for pod in pods))
        until("the rollout", lambda: all(map(is_complete, self.api.get("statefulsets")["items"])), 600, interval=2)

    def bootstrap_pods(self):
        """The names of the pods behind the bootstrap Service."""
        subsets = self.api.get("endpoints/millrace").get("subsets", [])
        return {pod["targetRef"]["name"] for subset in subsets for pod in subset.get("addresses", [])}

    def run(self, *words):
        """As `kubectl exec millrace-0`."""
        return self.pods["millrace-0"].container.run(*words)

    def millrace(self, command):
        return self.run("millrace", *command.split(), "--timeout=2m")

    def nodes(self):
        return json.loads(self.millrace("node list --json"))["nodes"]

    def states(self):
        return sorted(node["state"] for node in self.nodes())
