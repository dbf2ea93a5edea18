#!/usr/bin/env python3
"""Installs the chart with the image $1, then upgrades, evicts, scales and breaks the cluster while a producer writes
through node ports. Needs root.
"""

import os

import containers
from containers import until
from control_plane import create_secret, helm_upgrade, kubectl, run
from kafka_clients import PARTITIONS, PASSWORD, SERVICE, Client, Traffic
from kubernetes_cluster import MACHINES, Cluster, step

FIRST_NODE_PORT = 31000
APPLY = {
    "passwordsSecret": "passwords",
    "objects": {
        "topics": [{"name": "orders", "partitions": PARTITIONS, "config": {"retention.ms": 604800000}},
                   {"name": "orders-backlog"}, {"name": "salaries"}],
        "schemas": [{"subject": "orders-backlog-key", "type": "avro", "schema": '"string"'}],
        "users": [{"name": "shop", "password-env": "SHOP"}],
        "acls": [{"user": "shop", "allow": "producer", "resource": "topic orders*"},
                 {"user": "shop", "allow": "consumer", "resource": "topic orders", "group": "shop"}]}}


def install(cluster):
    step("install")
    create_secret("passwords", {"SHOP": PASSWORD})
    helm_upgrade({"apply": APPLY, "external": {"type": "NodePort", "firstNodePort": FIRST_NODE_PORT}})
    cluster.await_rollout()
    ca = cluster.run("cat", "data/ca.pem")
    inside = Client("shop", ca)
    assert inside.is_denied("salaries") and not inside.is_denied("orders")
    node = "millrace-1.millrace-nodes.queues.svc.cluster.local"
    assert inside.http_status("https://%s:9644/subjects/orders-backlog-key/versions/1" % SERVICE) == 200
    assert inside.http_status("http://%s:9644/api/v1/topics" % SERVICE) != 200
    assert Client("nobody", ca).http_status("https://%s:9644/api/v1/topics" % node) == 401
    assert inside.http_status("http://%s:9645/metrics" % node) == 401
    assert Client("nobody", ca).http_status("https://%s:9644/metrics" % node) == 401
    assert inside.http_status("http://%s:9645/api/v1/topics" % node) == 404
    assert "salaries" in cluster.millrace("topic list --command-config data/admin.properties")

    addresses = {"%s:%d" % (cluster.services.address_of(name), FIRST_NODE_PORT + n) for n, name in enumerate(MACHINES)}
    outside = Client("shop", ca, ",".join(addresses))
    assert outside.addresses() == addresses
    until("three replicas", lambda: outside.copies("orders") == outside.copies("orders-backlog") == {3})
    return outside


def change(values):
    helm_upgrade(values, "--reuse-values", "--no-hooks")


def evict_and_upgrade(cluster, client):
    """Kubernetes begins a rollout with the last pod, even while an earlier pod is down."""
    step("evict")
    cluster.millrace("config set replica.catchup.bytes.per.second=20000 --broker default")
    evicted, last = cluster.pods["millrace-1"], cluster.pods["millrace-2"]
    cluster.unschedulable.add(evicted.name)
    until("the eviction", lambda: cluster.api.evict(evicted.name))
    until("the pod stops", lambda: evicted.is_gone)
    assert evicted.hook_code == 0 and evicted.has_logged("the node stays in the cluster")
    assert not cluster.api.evict(last.name)
    producer = client.producer()
    for _ in range(2000):
        producer.produce("orders-backlog", os.urandom(10_000))
    assert producer.flush(60) == 0

    step("a node that is catching up holds back evictions and rollouts")
    cluster.unschedulable.clear()
    until("the node serves clients", lambda: cluster.pods[evicted.name].responds("/health/ready", "monitoring"), 180)
    assert not cluster.pods[evicted.name].responds("/health/caught-up", "monitoring")
    assert not cluster.api.evict(last.name)
    assert cluster.bootstrap_pods() == {"millrace-0", "millrace-2"}
    change({"settings": {"log.retention.ms": 864000000}})
    until("the hook waits", lambda: last.has_logged("would have too few in-sync replicas"))
    cluster.millrace("config unset replica.catchup.bytes.per.second --broker default")
    cluster.await_rollout()
    assert "864000000" in cluster.millrace("config get log.retention.ms --broker 1")


def delete_two_pods(cluster):
    step("pods that are deleted together take turns")
    pods = [cluster.pods["millrace-1"], cluster.pods["millrace-2"]]
    kubectl("delete", "pod", *(pod.name for pod in pods))
    cluster.await_rollout()
    assert pods[1].has_logged("waiting: without this node") and [pod.hook_code for pod in pods] == [0, 0]


def grow_and_shrink(cluster, client):
    first = cluster.pods["millrace-0"]
    for count in (5, 3):
        step("scale to %d" % count)
        change({"brokers": {"replicas": count}})
        assert cluster.api.get("services/millrace-4-external"), "clients need a broker until it is removed"
        cluster.await_rollout()
        cluster.millrace("cluster wait")
        assert cluster.states() == ["up"] * count and len(client.addresses()) == count
    assert client.copies("orders") == {3} and cluster.pods["millrace-0"] is first
    change({})
    assert not cluster.api.get("services/millrace-3-external")


def survive_outage(cluster, client):
    step("full outage, after which one machine stays down and its partitions stay offline")
    cluster.millrace("topic create single --partitions 6 --replicas 1")
    cluster.run("sh", "-c", "seq 100 | sed 's/$/:value/' | millrace produce single --key-separator : --timeout 2m")
    cluster.unschedulable.add("millrace-2")
    killed = [cluster.pods["millrace-%d" % ordinal] for ordinal in range(3)]
    for pod in killed:
        pod.kill(loses_disk=pod.name == "millrace-2")
    until("new pods", lambda: all(cluster.pods[pod.name] is not pod for pod in killed[:2]))
    until("two nodes are ready", lambda: cluster.bootstrap_pods() == {"millrace-0", "millrace-1"}, 240)

    # Pods are ready also while partitions wait for their election, after which the leader is alone for a moment.
    def has_ended():
        metadata = client.metadata("orders")
        in_sync = {frozenset(partition.isrs) for partition in metadata.topics["orders"].partitions.values()}
        return len(metadata.brokers) == 2 and in_sync == {frozenset(metadata.brokers)}
    until("both nodes are in sync", has_ended)


def restart_with_offline_partitions(cluster, client):
    step("partitions that are permanently offline hold nothing back")
    cluster.unschedulable.clear()
    cluster.await_rollout()
    lost, = [node["id"] for node in cluster.nodes() if node["state"] == "fenced"]
    remove = ["millrace", "node", "remove", str(lost), "--yes", "--timeout=2m"]
    code, _, errors = cluster.pods["millrace-0"].container.try_run(*remove)
    assert code and "recover-partition" in errors, errors
    until("three replicas", lambda: client.copies("orders") == {3})
    pod = cluster.pods["millrace-1"]
    until("the eviction", lambda: cluster.api.evict(pod.name))
    until("the pod stops", lambda: pod.is_gone)
    assert pod.hook_code == 0
    cluster.await_rollout()


def uninstall(cluster):
    step("uninstall")
    run("helm", "uninstall", "millrace")
    until("all nodes stop", lambda: all(cluster.pods["millrace-%d" % ordinal].is_gone for ordinal in range(3)))
    assert cluster.api.get("secrets/millrace") and cluster.api.get("persistentvolumeclaims/data-millrace-0")


def test(engine):
    with Cluster(engine) as cluster:
        client = install(cluster)
        traffic = Traffic(client)
        with traffic:
            evict_and_upgrade(cluster, client)
        with traffic:
            delete_two_pods(cluster)
        with traffic:
            grow_and_shrink(cluster, client)
        survive_outage(cluster, client)
        with traffic:
            restart_with_offline_partitions(cluster, client)
        uninstall(cluster)


if __name__ == "__main__":
    containers.main(test)
