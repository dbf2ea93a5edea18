#!/usr/bin/env python3
"""Installs the chart with the image $1 and dedicated controllers, zones, load balancers, an object store and a
certificate with the names that the chart requests from cert-manager. Needs root.
"""

import json
import ssl
import unittest

import yaml

import containers
from containers import until
from control_plane import ADDRESS, CHART, create_secret, helm_upgrade, issue_certificate, run
from helm_rollouts import APPLY
from kafka_clients import PASSWORD, SERVICE, Client, Traffic
from kubernetes_cluster import Cluster, step

VALUES = {
    "apply": APPLY,
    "podSecurityContext": dict.fromkeys(["runAsUser", "runAsGroup", "fsGroup"], 1000810000),
    "controllers": {"replicas": 3},
    "zones": {"enabled": True},
    "external": {"type": "LoadBalancer", "domain": "kafka.test"},
    "objectStore": {"url": "s3://records/test", "endpoint": "http://%s:9000" % ADDRESS, "region": "us-east-1",
                    "credentialsSecret": "store"}}


def start_store(cluster):
    (cluster.work / "store/records").mkdir(parents=True)
    cluster.api.start("minio", "server", "store", "--quiet", "--address", ADDRESS + ":9000", MINIO_ROOT_USER="test",
                      MINIO_ROOT_PASSWORD=PASSWORD, MINIO_UPDATE="off", MINIO_BROWSER="off")
    create_secret("store", {"AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": PASSWORD})


def issue_requested_certificate(cluster, more_names=()):
    """Writes the Secret as cert-manager would, and returns the certificate."""
    request = yaml.safe_load(run("helm", "template", "millrace", CHART, "--values=-", "--set=tls.issuerRef.name=ca",
                                 "--show-only=templates/certificate.yaml", text=json.dumps(VALUES)))["spec"]
    names = ["DNS:" + name for name in request["dnsNames"]] + list(more_names)
    issue_certificate(cluster.work / "tls", names, cluster.work / "ca")
    files = {name: (cluster.work / name).read_text() for name in ("tls.key", "tls.crt", "ca.crt")}
    create_secret(request["secretName"], files)
    return files["tls.crt"]


def install(cluster):
    step("install")
    start_store(cluster)
    create_secret("passwords", {"SHOP": PASSWORD})
    issue_certificate(cluster.work / "ca", ["DNS:ca.test"])
    issue_requested_certificate(cluster)
    helm_upgrade(VALUES | {"tls": {"secret": "millrace-tls"}})
    cluster.await_rollout()
    places = sorted((node["roles"], node["rack"]) for node in cluster.nodes())
    assert places == [([role], "zone-" + zone) for role in ("broker", "controller") for zone in "abc"], places
    client = Client("shop", (cluster.work / "ca.crt").read_text(), "millrace-0.kafka.test:9092")
    assert client.addresses() == {"millrace-%d.kafka.test:9092" % ordinal for ordinal in range(3)}
    assert client.http_status("https://%s:9644/api/v1/topics" % SERVICE) == 200
    until("three replicas", lambda: client.copies("orders") == {3})
    return client


def renew_certificate(cluster):
    step("renew the certificate")
    certificate = issue_requested_certificate(cluster)
    cluster.pods["millrace-0"].update_volumes()
    for address in (("millrace-0.kafka.test", 9092), ("millrace-0.millrace-nodes", 9644)):
        until("the new certificate", lambda: ssl.get_server_certificate(address, timeout=30) == certificate)


def roll_both_sets(cluster):
    step("restart brokers and controllers")
    pods = [pod for pod in cluster.pods.values() if pod.is_ready]
    helm_upgrade({"podAnnotations": {"restart": "1"}}, "--reuse-values", "--wait")
    cluster.await_rollout()
    assert [pod.hook_code for pod in pods] == [0] * 6


def restart_without_domain(cluster, client):
    step("stop the cluster, and start it with IP addresses and the certificate for outside clients only")
    run("kubectl", "scale", "statefulset", "--selector=app.kubernetes.io/instance=millrace", "--replicas=0")
    cluster.await_rollout()
    hosts = [cluster.services.address_of("millrace-%d-external" % ordinal) for ordinal in range(3)]
    issue_requested_certificate(cluster, ["IP:" + host for host in hosts])
    helm_upgrade({"external": {"domain": ""}, "tls": {"externalOnly": True}}, "--reuse-values", "--force-conflicts")
    cluster.await_rollout()
    client.settings["bootstrap.servers"] = hosts[0]
    assert client.addresses() == {host + ":9092" for host in hosts}
    assert Client("shop", cluster.run("cat", "data/ca.pem")).is_denied("salaries")


def test(engine):
    with Cluster(engine) as cluster:
        client = install(cluster)
        traffic = Traffic(client)
        with traffic:
            renew_certificate(cluster)
            assert json.loads(cluster.millrace("storage flush --json"))["uploadedRecords"] > 0
            roll_both_sets(cluster)
        with unittest.TestCase().assertRaisesRegex(AssertionError, "hold its metadata"):
            helm_upgrade({"controllers": {"replicas": 0}}, "--reuse-values")
        with unittest.TestCase().assertRaisesRegex(AssertionError, "set fullnameOverride=millrace"):
            helm_upgrade({"nameOverride": "queue"}, "--reuse-values")
        restart_without_domain(cluster, client)
        traffic.verify()


if __name__ == "__main__":
    containers.main(test)
