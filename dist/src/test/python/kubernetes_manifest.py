#!/usr/bin/env python3
"""Runs release 0.3 with its manifest, and upgrades it to deploy/kubernetes/millrace.yaml with the image $1. Scales the
StatefulSet down and up, lets Helm adopt and secure it, and loses a disk. Needs root.

$2 is the distribution of release 0.3.
"""

import sys
from pathlib import Path

import containers
from containers import until
from control_plane import CHECKOUT, create_secret, helm_upgrade, kubectl, run
from kafka_clients import PARTITIONS, PASSWORD, SERVICE, Client, Traffic
from kubernetes_cluster import Cluster, step

TOPICS_URL = "://%s:9644/api/v1/topics" % SERVICE


def install_release(cluster, release):
    step("install release 0.3")
    cluster.images["millrace:0.3.0"] = {"/opt/millrace/" + name: str(release / name) for name in ("bin", "lib")}
    create_secret("millrace", {"token": "0123456789abcdef" * 4})
    kubectl("apply", "--filename=-", text=run("git", "-C", CHECKOUT, "show", "a18a764:deploy/kubernetes/millrace.yaml"))
    cluster.await_rollout()
    cluster.run("sh", "-c", "echo %s | millrace user create shop --timeout 2m" % PASSWORD)
    cluster.millrace("topic create orders --partitions %d" % PARTITIONS)
    cluster.millrace("topic create salaries --partitions 4 --replicas 2")
    client = Client("shop", cluster.run("cat", "data/ca.pem"), "millrace.queues.svc:9092")
    until("all replicas", lambda: client.copies("orders") == {3} and client.copies("salaries") == {2})
    return client


def upgrade(cluster, client):
    step("apply the new manifest")
    kubectl("apply", "--validate=strict", "--filename", CHECKOUT / "deploy/kubernetes/millrace.yaml")
    cluster.await_rollout()
    assert client.http_status("http" + TOPICS_URL) == 200 and not client.is_denied("salaries")
    assert cluster.pods["millrace-0"].has_logged("keeps the security settings of release 0.3")
    assert "salaries" in cluster.millrace("topic list --command-config data/admin.properties")
    cluster.millrace("cluster upgrade")


def shrink_and_grow(cluster, client):
    step("two nodes can have two replicas at most")
    kubectl("scale", "statefulset", "millrace", "--replicas=2")
    cluster.await_rollout()
    assert cluster.pods["millrace-2"].has_logged("removed node"), "the hook has not removed the node"
    assert cluster.states() == ["up", "up"]
    assert client.copies("orders") == {2} and client.copies("salaries") == {2}

    step("the next pod has the volume of the removed node, and the security settings of the others")
    kubectl("scale", "statefulset", "millrace", "--replicas=3")
    cluster.await_rollout()
    until("the third replica", lambda: client.copies("orders") == {3})
    assert client.http_status("http://millrace-2.millrace-nodes:9644/api/v1/topics/salaries") == 200
    cluster.millrace("cluster wait")


def adopt_and_secure(cluster, client):
    step("Helm adopts the cluster")
    restarted = cluster.pods["millrace-1"]
    helm_upgrade({"security": {"tokenSecret": "millrace", "acls": "permissive"}},
                 "--take-ownership", "--force-conflicts")
    cluster.await_rollout()
    assert restarted.hook_code == 0 and restarted.has_logged("the node stays in the cluster")
    cluster.millrace("acl allow shop producer topic orders")
    cluster.millrace("acl allow shop consumer topic orders --group shop")
    assert not client.is_denied("salaries")

    step("enforce ACLs and HTTPS")
    helm_upgrade({"security": {"acls": "enforced", "https": "enabled"}}, "--reuse-values")
    cluster.await_rollout()
    assert client.is_denied("salaries") and client.http_status("https" + TOPICS_URL) == 200


def lose_first_disk(cluster):
    step("without its disk, even the first pod joins the others")
    cluster.pods["millrace-0"].kill(loses_disk=True)
    cluster.await_rollout()
    assert cluster.states() == ["fenced", "up", "up", "up"]


def test(engine):
    with Cluster(engine) as cluster:
        client = install_release(cluster, Path(sys.argv[2]))
        traffic = Traffic(client)
        for change in (upgrade, shrink_and_grow, adopt_and_secure):
            with traffic:
                change(cluster, client)
        lose_first_disk(cluster)
        traffic.verify()


if __name__ == "__main__":
    containers.main(test)
