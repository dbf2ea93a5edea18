"""Like SteadyClient.java, with librdkafka: BOOTSTRAP TOPIC PARTITIONS GROUP

Without GROUP, it only prints the values that the topic has.
"""
import itertools
import os
import sys
import threading
import time

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, Producer, TopicPartition

INTERVAL_S, READ_LIMIT_S = 0.04, 60


def main(bootstrap, topic, partitions, group=None):
    if group:
        threading.Thread(target=consume, args=(bootstrap, topic, group), daemon=True).start()
        produce(bootstrap, topic, int(partitions))
    else:
        print_values(bootstrap, topic, int(partitions))


def produce(bootstrap, topic, partitions):
    producer = Producer({"bootstrap.servers": bootstrap, "acks": "all"})
    for number in itertools.count():
        value, next_at = b"%d" % number, time.monotonic() + INTERVAL_S
        report(b"sent", value)
        producer.produce(topic, value, partition=number % partitions,
                         on_delivery=lambda error, record: report(b"acknowledged", record.value(), error))
        while (remaining_s := next_at - time.monotonic()) > 0.001:
            producer.poll(remaining_s)


def consume(bootstrap, topic, group):
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": group, "auto.offset.reset": "earliest"})
    consumer.subscribe([topic])
    while True:
        if (record := consumer.poll(1)) is not None:
            report(b"consumed", record.value(), record.error())


def report(event, value, error=None):
    if error:
        print(error, file=sys.stderr)
    else:
        os.write(sys.stdout.fileno(), b"%s %s\n" % (event, value))  # one call, since two threads report


def print_values(bootstrap, topic, partitions):
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "unused", "enable.auto.commit": False,
                         "enable.partition.eof": True})
    unread = set(range(partitions))
    consumer.assign([TopicPartition(topic, partition, OFFSET_BEGINNING) for partition in unread])
    while unread:
        if (record := consumer.poll(READ_LIMIT_S)) is None:
            sys.exit(f"{topic}: the partitions {unread} cannot be read")
        if not record.error():
            print(record.value().decode())
        elif record.error().code() == KafkaError._PARTITION_EOF:
            unread.discard(record.partition())
    consumer.close()


if __name__ == "__main__":
    main(*sys.argv[1:])
