"""Copies a topic in transactions of librdkafka: copy_in_transactions.py BOOTSTRAP FROM TO

Prints `initialized` when its transactional id is ready. For each transaction it prints `open` when all records are
written, and reads a line from standard input: `commit` or `abort`. When another process has fenced its producer, it
prints the name of the error and ends.
"""

import sys

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaException, Producer

MAX_RECORDS = 10


def read(consumer):
    """Returns up to MAX_RECORDS records, and waits for the first one."""
    records = []
    while len(records) < MAX_RECORDS:
        record = consumer.poll(0.2)
        if record is not None:
            if record.error():
                raise KafkaException(record.error())
            records.append(record)
        elif records:
            break
    return records


def seek_to_committed(consumer):
    """Moves the consumer back to the committed offsets of its group."""
    for partition in consumer.committed(consumer.assignment()):
        if partition.offset < 0:
            partition.offset = OFFSET_BEGINNING
        consumer.seek(partition)


def copy(consumer, producer, target):
    records = read(consumer)
    producer.begin_transaction()
    for record in records:
        producer.produce(target, record.value(), record.key(), headers=record.headers())
    offsets = consumer.position(consumer.assignment())
    producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata())
    producer.flush()
    print("open", flush=True)
    if sys.stdin.readline().strip() == "commit":
        producer.commit_transaction()
        print("committed", flush=True)
    else:
        producer.abort_transaction()
        seek_to_committed(consumer)
        print("aborted", flush=True)


def main(bootstrap, source, target):
    producer = Producer({"bootstrap.servers": bootstrap, "transactional.id": source})
    producer.init_transactions()
    print("initialized", flush=True)
    consumer = Consumer(
        {
            "bootstrap.servers": bootstrap,
            "group.id": source,
            "session.timeout.ms": 6000,
            "heartbeat.interval.ms": 500,
            "auto.offset.reset": "earliest",
            "enable.auto.commit": False,
            "isolation.level": "read_committed",
        }
    )
    consumer.subscribe([source])
    try:
        while True:
            copy(consumer, producer, target)
    except KafkaException as e:
        print(e.args[0].name(), flush=True)
    finally:
        consumer.close()


main(*sys.argv[1:])
