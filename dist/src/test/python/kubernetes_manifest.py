#!/usr/bin/env python3
"""Runs the pods of deploy/kubernetes/millrace.yaml with the image $1: their commands, probes and hooks are those of the
manifest. Scales the StatefulSet down and up, and loses a disk. Needs root.

The Kubernetes API is a server in this process, which allows what the Role in the manifest allows.
"""

import http.server
import json
import os
import re
import shutil
import ssl
import threading
import urllib.error
import urllib.request

import yaml

import containers
from containers import expand, until

MANIFEST = os.path.join(
    os.path.dirname(os.path.abspath(__file__)), "../../../../deploy/kubernetes/millrace.yaml")
NAMESPACE = "queues"
API_ADDRESS = containers.NETWORK + "1"
API_PORT = 6443
API_TOKEN = "token of the service account"
SERVICE_ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount"
SECRET = {"token": "0123456789abcdef" * 4}


class Api:
    """Knows how many pods the StatefulSet is to have."""

    def __init__(self, role, certificate):
        self.replicas = 3
        api = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                status, body = api.get(self.path, self.headers.get("Authorization"))
                self.send_response(status)
                self.end_headers()
                self.wfile.write(json.dumps(body).encode())

            def log_message(self, *_):
                pass

        self.rules = role["rules"]
        server = http.server.ThreadingHTTPServer((API_ADDRESS, API_PORT), Handler)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(certificate)
        server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()

    def get(self, path, authorization):
        match = re.fullmatch("/apis/(.*)/v1/namespaces/%s/(.*)/(.*)" % NAMESPACE, path)
        if authorization != "Bearer " + API_TOKEN or not match:
            return 401, {"message": "Unauthorized"}
        group, kind, name = match.groups()
        if not any(group in rule["apiGroups"] and kind in rule["resources"] and name in rule["resourceNames"]
                   and "get" in rule["verbs"] for rule in self.rules):
            return 403, {"message": "%s.%s %s is forbidden" % (kind, group, name)}
        return 200, {"spec": {"replicas": self.replicas}}


class Pod:
    """A pod of the StatefulSet. Its volume stays when it stops."""

    def __init__(self, engine, manifests, ordinal, service_account):
        self.set = manifests["StatefulSet"]
        template = self.set["spec"]["template"]["spec"]
        self.spec = template["containers"][0]
        security = template["securityContext"]
        assert self.spec["image"] in engine.tags, "the image is called %s" % engine.tags
        assert security["runAsNonRoot"] and self.spec["securityContext"]["readOnlyRootFilesystem"]
        self.name = "%s-%d" % (self.set["metadata"]["name"], ordinal)
        self.volume = os.path.join(engine.work, "volume-" + self.name)
        self.group = security["fsGroup"]
        self.create_volume()
        environment = self.environment()
        mounts = {"data": self.volume}
        for volume in template["volumes"]:
            directory = mounts[volume["name"]] = os.path.join(engine.work, self.name + "-" + volume["name"])
            os.makedirs(directory)
            os.chmod(directory, 0o777)
            for file, text in manifests["ConfigMap"]["data"].items() if "configMap" in volume else ():
                with open(os.path.join(directory, file), "w") as out:
                    out.write(text)
        paths = {mount["mountPath"]: mounts[mount["name"]] for mount in self.spec["volumeMounts"]}
        service = self.set["spec"]["serviceName"]
        self.container = engine.create(
            self.name,
            names=["%s.%s.%s.svc" % (self.name, service, NAMESPACE)] + ["millrace.%s.svc" % NAMESPACE] * (ordinal == 1),
            entrypoint=self.spec["command"],
            arguments=[expand(argument, environment) for argument in self.spec["args"]],
            environment=environment,
            mounts=dict(paths, **{SERVICE_ACCOUNT: service_account}),
            user=[security["runAsUser"], security["runAsGroup"]],
            groups=[self.group])

    def create_volume(self):
        """As Kubernetes hands over a new file system: it belongs to root, and the group may write."""
        os.makedirs(os.path.join(self.volume, "lost+found"), mode=0o700)
        os.chown(self.volume, 0, self.group)
        os.chmod(self.volume, 0o2775)

    def environment(self):
        fields = {"metadata.name": self.name, "metadata.namespace": NAMESPACE}
        variables = {"KUBERNETES_SERVICE_HOST": API_ADDRESS, "KUBERNETES_SERVICE_PORT": str(API_PORT)}
        for variable in self.spec["env"]:
            source = variable.get("valueFrom", {})
            if "fieldRef" in source:
                value = fields[source["fieldRef"]["fieldPath"]]
            elif "secretKeyRef" in source:
                value = SECRET[source["secretKeyRef"]["key"]]
            else:
                value = expand(variable["value"], variables)
            variables[variable["name"]] = value
        return variables

    def passes(self, probe):
        request = self.spec[probe]["httpGet"]
        port = next(port["containerPort"] for port in self.spec["ports"] if port["name"] == request["port"])
        try:
            url = "http://%s:%d%s" % (self.container.address, port, request["path"])
            return urllib.request.urlopen(url, timeout=5).status == 200
        except (urllib.error.URLError, OSError):
            assert self.container.is_running(), self.name + " has ended"
            return False

    def await_ready(self):
        for probe in ("startupProbe", "livenessProbe", "readinessProbe"):
            until("the %s of %s" % (probe, self.name), lambda: self.passes(probe))

    def stop(self):
        """As Kubernetes does it. The process may end during the hook."""
        code = self.container.try_run(*self.spec["lifecycle"]["preStop"]["exec"]["command"])[0]
        assert code == 0 or not self.container.is_running(), "the hook of %s ends with %d" % (self.name, code)
        self.container.terminate()

    def has_logged(self, text):
        return any(text in line for line in self.container.log)


class Client:
    """Logs in as the administrator, from outside of the pods."""

    def __init__(self, container, directory, pod):
        self.container = container
        with open(os.path.join(directory, "admin.properties"), "w") as file:
            file.write(pod.container.run("cat", "data/admin.properties"))

    def millrace(self, *words):
        login = ["--bootstrap", "millrace.%s.svc:9092" % NAMESPACE, "--command-config", "/work/admin.properties"]
        return self.container.run("millrace", *words, *login)

    def copies(self, topic):
        """The numbers of replicas in sync of the partitions; empty while some are not."""
        partitions = json.loads(self.millrace("topic", "describe", topic, "--json"))["partitions"]
        is_complete = all(sorted(partition["replicas"]) == sorted(partition["inSync"]) for partition in partitions)
        return {len(partition["inSync"]) for partition in partitions} if is_complete else set()

    def states(self):
        return sorted(node["state"] for node in json.loads(self.millrace("node", "list", "--json"))["nodes"])


def issue_certificate(container, directory):
    """Lets the image issue a certificate for the API; returns the directory of a service account that trusts it."""
    os.makedirs(os.path.join(directory, "authority"))
    with open(os.path.join(directory, "authority/cluster.key"), "w") as file:
        file.write("millrace-token-of-a-test-that-nobody-can-guess\nbegun here as node 1\n")
    container.run("millrace", "cert", "issue", "api", "--host", API_ADDRESS, "--data", "/work/authority",
                  "--out", "/work/api.pem")
    with open(os.path.join(directory, "api.pem")) as file:
        certificates = re.findall("-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----\n", file.read(), re.DOTALL)
    account = os.path.join(directory, "account")
    os.makedirs(account)
    for name, text in (("ca.crt", certificates[-1]), ("token", API_TOKEN), ("namespace", NAMESPACE)):
        with open(os.path.join(account, name), "w") as file:
            file.write(text)
    return account


def test(engine):
    with open(MANIFEST) as file:
        manifests = {manifest["kind"]: manifest for manifest in yaml.safe_load_all(file)}
    work = os.path.join(engine.work, "client")
    os.makedirs(work)
    outside = engine.create("client", entrypoint=["/bin/sleep"], arguments=["900"], mounts={"/work": work}, user=[0, 0])
    outside.start()
    until("the client runs", lambda: outside.try_run("true")[0] == 0)
    account = issue_certificate(outside, work)
    api = Api(manifests["Role"], os.path.join(work, "api.pem"))
    pods = [Pod(engine, manifests, ordinal, account) for ordinal in range(manifests["StatefulSet"]["spec"]["replicas"])]

    for pod in pods:
        pod.container.start()
    for pod in pods:
        pod.await_ready()
    client = Client(outside, work, pods[0])
    client.millrace("topic", "create", "greetings", "--partitions", "4")
    client.millrace("topic", "create", "orders", "--partitions", "4", "--replicas", "2")
    client.millrace("produce", "greetings", "hello")
    assert client.copies("greetings") == {3} and client.copies("orders") == {2}

    # two nodes can have two copies at most
    api.replicas = 2
    pods[2].stop()
    assert pods[2].has_logged("removed node"), "the hook has not removed the node"
    assert client.states() == ["up", "up"]
    assert client.copies("greetings") == {2} and client.copies("orders") == {2}
    assert client.millrace("consume", "greetings") == "hello\n"

    # the next pod has the volume of the removed node, and gets its copies again
    api.replicas = 3
    pods[2].container.start()
    pods[2].await_ready()
    until("the third copy", lambda: client.copies("greetings") == {3})
    client.millrace("cluster", "wait")

    # a restart removes nothing
    pods[1].stop()
    assert pods[1].has_logged("the node stays in the cluster"), "the hook has not asked the API"
    pods[1].container.start()
    pods[1].await_ready()
    client.millrace("cluster", "wait")

    # without its disk, even the first pod joins the others
    pods[0].container.kill()
    shutil.rmtree(pods[0].volume)
    pods[0].create_volume()
    pods[0].container.start()
    pods[0].await_ready()
    states = client.states()
    assert states == ["fenced", "up", "up", "up"], states
    assert client.millrace("consume", "greetings") == "hello\n"


if __name__ == "__main__":
    containers.main(test)
