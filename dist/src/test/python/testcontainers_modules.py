#!/usr/bin/env python3
"""Starts the image $1 as the Kafka modules of Testcontainers do. Each starts a shell that waits for a script, copies
the script into the container when it knows the published port, and waits for a line in the log. Needs root and kcat.
"""

import re
from pathlib import Path
from typing import NamedTuple

import containers
from containers import until
from default_command import assert_has_record, create, has_logged, produce, volume

SHARED = {
    "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": "BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
    "KAFKA_INTER_BROKER_LISTENER_NAME": "BROKER",
    "KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR": "1",
    "KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS": "1",
    "KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR": "1",
    "KAFKA_TRANSACTION_STATE_LOG_MIN_ISR": "1",
    "KAFKA_LOG_FLUSH_INTERVAL_MESSAGES": str(2 ** 63 - 1),
    "KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS": "0",
    # of the test: it must pass all shells on its way to the node
    "KAFKA_WITH-HYPHEN": "1"}
VOTER = {
    "CLUSTER_ID": "4L6g3nShT-eMCtK--X86sw", "KAFKA_NODE_ID": "1", "KAFKA_CONTROLLER_QUORUM_VOTERS": "1@localhost:9094",
    "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": "BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT"}
KRAFT = VOTER | {"KAFKA_PROCESS_ROLES": "broker,controller", "KAFKA_CONTROLLER_LISTENER_NAMES": "CONTROLLER"}
ZOOKEEPER = {"KAFKA_BROKER_ID": "1", "KAFKA_ZOOKEEPER_CONNECT": "localhost:2181"}

CONFLUENT = "/etc/confluent/docker/"
SKIP_CHECKS = f"echo '' > {CONFLUENT}ensure"
START_ZOOKEEPER = "echo 'clientPort=2181' > zookeeper.properties\nzookeeper-server-start zookeeper.properties &"
FORMAT = (f"sed -i '/KAFKA_ZOOKEEPER_CONNECT/d' {CONFLUENT}configure\n"
          f"echo 'kafka-storage format --ignore-formatted' >> {CONFLUENT}configure")
LAUNCH = f". {CONFLUENT}bash-config\n{CONFLUENT}configure\n{CONFLUENT}launch"
RUNNING = "Transitioning from RECOVERY to RUNNING"
STARTED = r"\[KafkaServer id=\d+\] started"


class Module(NamedTuple):
    variables: dict
    steps: list
    ready: str
    port: int = 9093
    broker: str = "{name}:9092"
    host: str = "0.0.0.0"
    script: str = "/tmp/testcontainers_start.sh"
    interpreter: str = ""
    keeps_entrypoint: bool = False


JAVA = {"port": 9092, "broker": "{name}:9093", "keeps_entrypoint": True}
PYTHON = {"broker": "$(hostname -i):9092", "script": "/tc-start.sh", "interpreter": "sh", "keeps_entrypoint": True}
DOTNET = {"port": 9092, "broker": "{address}:9093,", "host": "", "script": "/testcontainers.sh"}
MODULES = {
    "java": Module(KRAFT, ["/etc/kafka/docker/run"], RUNNING, **JAVA),
    "java-cp": Module(KRAFT, [CONFLUENT + "run"], RUNNING, **JAVA),
    # also the deprecated class for Java
    "node": Module(ZOOKEEPER | {"KAFKA_CONFLUENT_SUPPORT_METRICS_ENABLE": "false"},
                   [SKIP_CHECKS, START_ZOOKEEPER, CONFLUENT + "run"], STARTED),
    "go": Module(KRAFT | {"KAFKA_BROKER_ID": "1", "KAFKA_REST_BOOTSTRAP_SERVERS": "PLAINTEXT://0.0.0.0:9093"},
                 [FORMAT, SKIP_CHECKS, LAUNCH], RUNNING, script="/usr/sbin/testcontainers_start.sh", interpreter="bash"),
    "python": Module(ZOOKEEPER, [START_ZOOKEEPER, LAUNCH], STARTED, **PYTHON),
    "python-kraft": Module(KRAFT, [FORMAT, LAUNCH], "Kafka Server started", **PYTHON),
    "dotnet": Module(KRAFT, ["exec /etc/kafka/docker/run"], RUNNING, **DOTNET),
    "dotnet-cp": Module(VOTER | ZOOKEEPER, [SKIP_CHECKS, START_ZOOKEEPER, f"exec {CONFLUENT}run"], STARTED, **DOTNET)}


def start(engine, name, module, published):
    ports = {"PLAINTEXT": module.port, "BROKER": 9092 if module.port == 9093 else 9093}
    if "KAFKA_NODE_ID" in module.variables:
        ports["CONTROLLER"] = 9094
    listeners = ",".join(f"{listener}://{module.host}:{port}" for listener, port in ports.items())
    node = create(engine, name, SHARED | module.variables | {"KAFKA_LISTENERS": listeners})
    node.command = (engine.config["Entrypoint"] if module.keeps_entrypoint else []) + [
        "sh", "-c", f"while [ ! -f {module.script} ]; do sleep 0.1; done; {module.interpreter} {module.script}"]
    script = Path(engine.root + module.script)
    if module.script.startswith("/tmp/"):
        script = volume(node, "/tmp") / script.name
    script.unlink(missing_ok=True)
    engine.publish(published, node.start(), module.port)

    broker = module.broker.format(name=name, address=node.address)
    advertise = f"export KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:{published},BROKER://{broker}"
    draft = script.with_suffix(".new")
    draft.write_text("\n".join(["#!/bin/bash", advertise, *module.steps]))
    draft.chmod(0o755)
    draft.rename(script)
    until(module.ready, lambda: re.search(module.ready, "\n".join(node.log)) or not node.is_running(), 180)
    assert node.is_running(), name + " has stopped"
    return node


def test(engine):
    for published, (name, module) in enumerate(MODULES.items(), 9500):
        print(name, flush=True)
        node = start(engine, name, module, published)
        produce(published)
        assert_has_record(published)
        node.run(*engine.config["Healthcheck"]["Test"][1:])
        assert has_logged(node, "KAFKA_WITH-HYPHEN has no effect")
        node.kill()


if __name__ == "__main__":
    containers.main(test)
