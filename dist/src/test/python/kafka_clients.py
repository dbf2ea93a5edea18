"""Applications outside of the pods, with librdkafka and HTTP. They verify the names in certificates."""

import base64
import http.client
import itertools
import logging
import secrets
import ssl
import threading
import time
import urllib.error
import urllib.request

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, Producer, TopicPartition

from kubernetes_cluster import in_background, step

SERVICE = "millrace.queues.svc.cluster.local"
PASSWORD = "password-of-the-test"
PARTITIONS = 3

# A write that is not acknowledged within this time fails the test.
WRITE_TIMEOUT_MS = 30_000


class Client(logging.Handler):
    """A user with PASSWORD. It reads librdkafka's log, because that is where retried errors appear."""

    def __init__(self, user, ca, bootstrap=SERVICE + ":9092"):
        super().__init__()
        self.user = user
        self.ca = ca
        self.refusals = []
        logger = logging.Logger(user)
        logger.addHandler(self)
        self.settings = {"bootstrap.servers": bootstrap, "security.protocol": "sasl_ssl", "sasl.mechanism": "PLAIN",
                         "sasl.username": user, "sasl.password": PASSWORD, "ssl.ca.pem": ca, "logger": logger,
                         "ssl.endpoint.identification.algorithm": "https", "reconnect.backoff.max.ms": 1000}

    def emit(self, record):
        if "in-sync replicas" in record.getMessage():
            self.refusals.append(record.getMessage())

    def producer(self):
        return Producer(self.settings | {"acks": "all", "enable.idempotence": True, "debug": "msg",
                                         "message.timeout.ms": WRITE_TIMEOUT_MS, "batch.size": 50_000})

    def metadata(self, topic):
        return self.producer().list_topics(topic, timeout=60)

    def addresses(self):
        return {"%s:%d" % (broker.host, broker.port) for broker in self.metadata("orders").brokers.values()}

    def is_denied(self, topic):
        error = self.metadata(topic).topics[topic].error
        return error is not None and error.code() == KafkaError.TOPIC_AUTHORIZATION_FAILED

    def copies(self, topic):
        """The numbers of replicas of the partitions; empty while some replicas are not in sync."""
        partitions = self.metadata(topic).topics[topic].partitions.values()
        is_complete = all(sorted(partition.replicas) == sorted(partition.isrs) for partition in partitions)
        return {len(partition.isrs) for partition in partitions} if is_complete else set()

    def read(self, topic, partition):
        consumer = Consumer(self.settings | {"group.id": self.user, "enable.partition.eof": True,
                                             "enable.auto.commit": False})
        consumer.assign([TopicPartition(topic, partition, OFFSET_BEGINNING)])
        values = []
        while (message := consumer.poll(90)) is not None and not message.error():
            values.append(message.value())
        consumer.close()
        assert message is not None, "%s-%d cannot be read" % (topic, partition)
        assert message.error().code() == KafkaError._PARTITION_EOF, message.error()
        return values

    def http_status(self, url):
        """None if there is no response in the protocol of the URL."""
        login = base64.b64encode(("%s:%s" % (self.user, PASSWORD)).encode()).decode()
        request = urllib.request.Request(url, headers={"Authorization": "Basic " + login})
        try:
            return urllib.request.urlopen(request, None, 30, context=ssl.create_default_context(cadata=self.ca)).status
        except urllib.error.HTTPError as error:
            return error.code
        except (OSError, http.client.HTTPException):
            return None


class Traffic:
    """Writes to `orders` with acks=all during each `with` block. No write may fail, or be refused and retried."""

    def __init__(self, client):
        self.client = client
        self.sent = [[] for _ in range(PARTITIONS)]

    def __enter__(self):
        self.client.refusals.clear()
        self.errors = []
        self.longest = 0
        self.stopped = threading.Event()
        self.producer = self.client.producer()
        self.thread = in_background(self._write)

    def _write(self):
        for partition in itertools.cycle(range(PARTITIONS)):
            if self.stopped.wait(0.1):
                return
            value = secrets.token_bytes(50)
            self.sent[partition].append(value)
            self.producer.produce("orders", value, partition=partition, on_delivery=self._on_delivery)
            self.producer.poll(0)

    def _on_delivery(self, error, message):
        if error:
            self.errors.append("%s %s" % (time.strftime("%T"), error))
        else:
            self.longest = max(self.longest, message.latency())

    def __exit__(self, failure, *_):
        self.stopped.set()
        self.thread.join()
        if failure:
            return
        assert self.producer.flush(60) == 0
        assert not self.errors, self.errors[:3]
        assert not self.client.refusals, self.client.refusals[:3]
        self.verify()
        step("  %d records are intact; the slowest write took %.1f s" % (sum(map(len, self.sent)), self.longest))

    def verify(self):
        """Each partition has exactly the values that were sent, in their order."""
        for partition, values in enumerate(self.sent):
            assert self.client.read("orders", partition) == values, "orders-%d has other records" % partition
