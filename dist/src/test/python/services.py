"""Stands in for DNS, kube-proxy and load balancers. It follows the Endpoints that the real controller computes."""

import contextlib
import socket
import threading

from containers import NETWORK, command
from control_plane import NAMESPACE

FIRST_ADDRESS = 200


class Services:

    def __init__(self, api, engine):
        self.api = api
        self.engine = engine
        self.addresses = {}
        self.targets = {}
        command("mount", "--bind", engine.write_hosts(), "/etc/hosts")
        command("mount", "--bind", "/dev/null", "/etc/resolv.conf")

    def address_of(self, name):
        """The address of a machine or a Service. This process listens there."""
        if name not in self.addresses:
            self.addresses[name] = NETWORK + str(FIRST_ADDRESS + len(self.addresses))
            command("ip", "address", "add", self.addresses[name] + "/24", "dev", "containers")
        return self.addresses[name]

    def update(self):
        subsets = {item["metadata"]["name"]: item.get("subsets", []) for item in self.api.get("endpoints")["items"]}
        hosts = []
        targets = {source: [] for source in self.targets}
        for service in self.api.get("services")["items"]:
            name = service["metadata"]["name"]
            pods = [(pod, subset["ports"]) for subset in subsets.get(name, []) for pod in subset.get("addresses", [])]
            if service["spec"]["clusterIP"] == "None":
                hosts += [host_line(pod["ip"], pod["hostname"] + "." + name) for pod, _ in pods]
                continue
            address = self.address_of(name)
            public = service["metadata"].get("annotations", {}).get("external-dns.alpha.kubernetes.io/hostname", "")
            hosts.append(host_line(address, name) + " " + public)
            if service["spec"]["type"] == "LoadBalancer" and not service["status"]["loadBalancer"]:
                status = {"loadBalancer": {"ingress": [{"ip": address}]}}
                self.api.request("PATCH", "services/%s/status" % name, {"status": status})
            for port in service["spec"]["ports"]:
                source = ("", port["nodePort"]) if service["spec"]["type"] == "NodePort" else (address, port["port"])
                targets[source] = [(pod["ip"], each["port"])
                                   for pod, ports in pods for each in ports if each["name"] == port["name"]]
        new, self.targets = targets.keys() - self.targets.keys(), targets
        for source in new:
            threading.Thread(target=self._forward, args=(source,), daemon=True).start()
        if hosts != self.engine.other_hosts:
            self.engine.other_hosts = hosts
            self.engine.write_hosts()

    def _forward(self, source):
        with socket.create_server(source) as server:
            while True:
                client, _ = server.accept()
                try:
                    target = socket.create_connection(self.targets[source][0])
                except (IndexError, OSError):
                    client.close()
                    continue
                for pair in ((client, target), (target, client)):
                    threading.Thread(target=copy, args=pair, daemon=True).start()


def host_line(address, name):
    return "{0} {1}.{2}.svc.cluster.local {1}.{2}.svc {1}".format(address, name, NAMESPACE)


def copy(source, target):
    """Until either side closes or resets its connection."""
    with contextlib.suppress(OSError):
        while data := source.recv(1 << 16):
            target.sendall(data)
    with contextlib.suppress(OSError):
        target.shutdown(socket.SHUT_RDWR)
