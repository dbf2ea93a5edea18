#!/usr/bin/env python3
"""Runs the default command of the image $1: without variables, and with variables and volumes that were written for
Kafka's images. Clients connect through published ports. Needs root and kcat.
"""

import json
import os
import pathlib
import shutil
import subprocess

import containers
from containers import until

DATA = "/var/lib/millrace"


def create(engine, name, environment=None, volumes=(), files=None):
    """A container with new volumes, which begin as a copy of the image's directory, as in Docker."""
    mounts = {}
    for number, path in enumerate([DATA, "/tmp", *volumes]):
        mounts[path] = os.path.join(engine.work, "volume-%s-%d" % (name, number))
        containers.command("cp", "-a", engine.root + path, mounts[path])
    variables = dict(environment or {}, MILLRACE_JVM_OPTS="-XX:TieredStopAtLevel=1")
    return engine.create(name, arguments=engine.config["Cmd"], environment=variables, mounts={**mounts, **(files or {})})


def volume(node, path=DATA):
    return pathlib.Path(node.spec["mounts"][path])


def empty_volume(engine, node):
    shutil.rmtree(volume(node))
    containers.command("cp", "-a", engine.root + DATA, volume(node))


def has_logged(node, text):
    return any(text in line for line in list(node.log))


def start(*nodes):
    for node in nodes:
        node.log.clear()
        node.start()
    for node in nodes:
        until(node.name + " is ready", lambda: has_logged(node, "ready for Kafka clients") or not node.is_running(), 180)
        assert node.is_running(), node.name + " has stopped"


def assert_refuses_to_start(node, text):
    assert node.start().process.wait(60) in (1, 2)
    until(node.name + " says: " + text, lambda: has_logged(node, text), 5)


def kcat(port, *arguments, records=""):
    return subprocess.run(["kcat", "-b", "127.0.0.1:%d" % port, "-X", "broker.address.family=v4", *arguments],
                          input=records, capture_output=True, text=True, timeout=90)


def produce(port, *login):
    result = kcat(port, *login, "-P", "-t", "greetings", "-X", "enable.idempotence=true", records="hello\n")
    assert result.returncode == 0, result.stderr


def assert_has_record(port, *login):
    result = kcat(port, *login, "-C", "-t", "greetings", "-e", "-m", "30")
    assert result.stdout == "hello\n", result


def assert_refuses_client(port, *login):
    assert kcat(port, *login, "-L", "-m", "3").returncode != 0


def published_port_needs_a_login(engine):
    node = create(engine, "default")
    engine.publish(9092, node, 9092)
    start(node)
    login = ["-F", str(volume(node) / "admin.conf"), "-X", "ssl.ca.location=%s" % (volume(node) / "ca.pem")]
    produce(9092, *login)
    assert_refuses_client(9092)
    node.run(*engine.config["Healthcheck"]["Test"][1:])
    assert node.terminate() == 143
    start(node)
    assert_has_record(9092, *login)
    assert node.run("millrace", "consume", "greetings", "--command-config", "admin.properties") == "hello\n"


def explicit_command_ignores_variables_and_its_volume_stays_usable(engine):
    node = create(engine, "explicit", {"KAFKA_LISTENERS": "PLAINTEXT://:9092"})
    engine.publish(9192, node, 9092)
    default, node.command = node.command, ["millrace", "start", "--data", DATA]
    start(node)
    node.run("millrace", "produce", "greetings", "hello")
    assert_refuses_client(9192)
    node.terminate()
    node.command = default
    del node.spec["environment"]["KAFKA_LISTENERS"]
    start(node)
    assert node.run("millrace", "consume", "greetings") == "hello\n"
    assert_refuses_client(9192)
    node.terminate()
    node.spec["environment"]["MILLRACE_INSECURE"] = "false"
    start(node)
    assert node.run("millrace", "consume", "greetings", "--command-config", "admin.properties") == "hello\n"


def variables_define_users_and_the_data_is_in_kafkas_volume(engine):
    node = create(engine, "users", {
        "KAFKA_CFG_ZOOKEEPER_CONNECT": "zookeeper:2181",
        "KAFKA_ZOOKEEPER_PASSWORD": "hunter2",
        "KAFKA_PORT": "tcp://10.11.0.99:9092",
        "KAFKA_CFG_ADVERTISED_LISTENERS": "MY-APPS://localhost:9292",
        "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP": "MY-APPS:SASL_PLAINTEXT",
        "KAFKA_CFG_SASL_ENABLED_MECHANISMS": "PLAIN",
        # the shell drops a variable with such a name
        "KAFKA_CFG_LISTENER_NAME_MY-APPS_PLAIN_SASL_JAAS_CONFIG":
            'org.apache.kafka.common.security.plain.PlainLoginModule required \\\n user_ada="hunter2";',
    }, ["/bitnami"])
    engine.publish(9292, node, 9292)
    start(node)
    login = ["-Xsecurity.protocol=sasl_plaintext", "-Xsasl.mechanism=PLAIN", "-Xsasl.username=ada"]
    produce(9292, *login, "-Xsasl.password=hunter2")
    assert_refuses_client(9292, *login, "-Xsasl.password=wrong")
    assert has_logged(node, "KAFKA_CFG_ZOOKEEPER_CONNECT has no effect") and not has_logged(node, "hunter2")
    assert (volume(node, "/bitnami") / "kafka/data/meta.properties").exists()
    assert not (volume(node) / "meta.properties").exists()


def any_user_can_run_the_image_and_its_health_checks(engine):
    node = create(engine, "anybody", {
        "KAFKA_CFG_ADVERTISED_LISTENERS": "SASL_PLAINTEXT://localhost:9392",
        "KAFKA_CFG_SASL_ENABLED_MECHANISMS": "SCRAM-SHA-512",
        "KAFKA_CLIENT_USERS": "ada", "KAFKA_CLIENT_PASSWORDS": "hunter2"})
    node.spec["user"] = [1000810000, 0]
    start(node)
    node.run("wget", "-qO-", "http://ada:hunter2@127.0.0.1:9644/api/v1/topics")
    for check in ("nc -z localhost %d", "nc -vz -w 1 anybody %d", "nc localhost %d -zw1", "nc localhost %d -e true",
                  "</dev/tcp/localhost/%d"):
        assert [node.try_run("sh", "-c", check % port)[0] for port in (9392, 9)] == [0, 1], check
    node.run("nc", "-z", "localhost", "9392")


def unusable_volumes_are_left_alone(engine):
    node = create(engine, "old", volumes=["/var/lib/kafka/data"])
    identity = volume(node, "/var/lib/kafka/data") / "meta.properties"
    identity.write_text("version=0\nbroker.id=1\n")
    assert_refuses_to_start(node, "has data of Apache Kafka")
    assert list(identity.parent.iterdir()) == [identity] and identity.read_text() == "version=0\nbroker.id=1\n"
    identity.unlink()
    os.chown(identity.parent, 1000, 1000)
    assert_refuses_to_start(node, "no permission to write")


def voters_form_one_cluster_that_survives_a_lost_volume(engine):
    nodes = [create(engine, "kafka-%d" % number, {
        "MILLRACE_TOKEN": "7" * 64,
        "KAFKA_NODE_ID": str(number),
        "KAFKA_PROCESS_ROLES": "broker,controller",
        "KAFKA_CONTROLLER_QUORUM_VOTERS": "0@kafka-0:7000,1@kafka-1:7000,2@kafka-2:7000",
        "KAFKA_LISTENERS": "PLAINTEXT://:9092,HOST://:9093,CONTROLLER://:7000",
        "KAFKA_ADVERTISED_LISTENERS": "PLAINTEXT://:9092,HOST://localhost:%d" % (9400 + number),
        "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": "PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT",
    }) for number in range(3)]
    for number, node in enumerate(nodes):
        engine.publish(9400 + number, node, 9093)
    start(*reversed(nodes))
    until("three brokers", lambda: len(json.loads(kcat(9400, "-L", "-J", "-m", "30").stdout)["brokers"]) == 3)
    produce(9401)
    until("three voters", lambda: len(json.loads(nodes[1].run("millrace", "cluster", "describe", "--json"))["voters"]) == 3)
    nodes[0].terminate()
    empty_volume(engine, nodes[0])
    start(nodes[0])
    assert_has_record(9400)
    engine.stop()
    start(*nodes)
    assert_has_record(9402)


def the_only_controller_is_replaced(engine):
    voters = "KAFKA_CONTROLLER_QUORUM_VOTERS"
    shared = {"MILLRACE_TOKEN": "8" * 64, voters: "1@controller:9093"}
    controller = create(engine, "controller", shared | {
        "KAFKA_NODE_ID": "1", "KAFKA_PROCESS_ROLES": "controller", "KAFKA_LISTENERS": "CONTROLLER://:9093"})
    broker = create(engine, "broker", shared | {
        "KAFKA_NODE_ID": "2", "KAFKA_PROCESS_ROLES": "broker", "KAFKA_ADVERTISED_LISTENERS": "PLAINTEXT://broker:9092"})
    start(controller, broker)
    broker.run("millrace", "produce", "greetings", "hello")
    controller.kill()
    empty_volume(engine, controller)
    assert_refuses_to_start(controller, "in a container: start with an empty volume")

    broker.run("millrace", "cluster", "recover", "--data", DATA, "--yes")
    empty_volume(engine, controller)
    controller.spec["environment"][voters] += ",2@broker:9093"
    start(controller)
    assert broker.run("millrace", "node", "remove", "1", "--yes") == "removed node 1\n"
    controller.terminate()
    controller.spec["environment"].update(shared)
    start(controller)
    assert broker.run("millrace", "consume", "greetings") == "hello\n"


def test(engine):
    for scenario in (published_port_needs_a_login,
                     explicit_command_ignores_variables_and_its_volume_stays_usable,
                     variables_define_users_and_the_data_is_in_kafkas_volume,
                     any_user_can_run_the_image_and_its_health_checks,
                     unusable_volumes_are_left_alone,
                     voters_form_one_cluster_that_survives_a_lost_volume,
                     the_only_controller_is_replaced):
        print(scenario.__name__, flush=True)
        scenario(engine)
        engine.stop()


if __name__ == "__main__":
    containers.main(test)
