"""Consumers of librdkafka for HabitReaders, which describes input and output."""

import os
import sys
import threading

from confluent_kafka import Consumer, KafkaError, KafkaException, TopicPartition


def report(options, event):
    os.write(1, f"{options['id']} {event}\n".encode())


def read(options, stop):
    consumer = Consumer(
        {
            "bootstrap.servers": options["bootstrap"],
            "group.id": options["group"],
            "client.id": options["client_id"],
            "auto.offset.reset": options["reset"].lower(),
            "enable.auto.commit": options["commit"] == "AUTOMATIC",
            "enable.partition.eof": True,
        }
    )
    at_end = set()

    def on_assign(_, partitions):
        at_end.clear()
        if options["start"] == "RESUME":
            partitions = consumer.committed(partitions)
            for partition in partitions:
                partition.offset = max(partition.offset, 0)
                consumer.get_watermark_offsets(partition)
            consumer.assign(partitions)

    consumer.subscribe([options["topic"]], on_assign=on_assign)
    while not stop.is_set():
        message = consumer.poll(0.5)
        if message is None:
            continue
        if not message.error():
            if options["commit"] in ("EACH_RECORD", "ONE_TOO_LOW"):
                offset = message.offset() + (options["commit"] == "EACH_RECORD")
                position = TopicPartition(message.topic(), message.partition(), offset)
                consumer.commit(offsets=[position], asynchronous=False)
            report(options, f"read {message.value().decode()}")
        elif message.error().code() == KafkaError._PARTITION_EOF:
            at_end.add(message.partition())
            report(options, f"positions {len(at_end)}")
            if options["stop"] == "AT_END" and len(at_end) == len(consumer.assignment()):
                break
        else:
            raise KafkaException(message.error())
    consumer.close()


def run(options, stop):
    try:
        read(options, stop)
    except KafkaException as error:
        report(options, f"failed {error}")
    report(options, "stopped")


stops = {}
for line in map(str.strip, sys.stdin):
    if line in stops:
        stops[line].set()
    else:
        given = dict(pair.split("=") for pair in line.split())
        stops[given["id"]] = threading.Event()
        threading.Thread(target=run, args=(given, stops[given["id"]]), daemon=True).start()
