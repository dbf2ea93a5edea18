"""librdkafka for ClientsScenario, which describes arguments and output: librdkafka_client.py BOOTSTRAP TOPIC START FIRST CODECS

The variable LD_LIBRARY_PATH selects the version of librdkafka.
"""

import sys

from confluent_kafka import Consumer, Producer, TopicPartition, libversion

RECORDS_PER_CODEC = 3


def produce(producer, topic, start, number, codec):
    producer.produce(
        topic,
        f"{number} {'.' * 200}",
        f"key {number}",
        timestamp=start + number,
        headers={"codec": codec},
    )


def consume(bootstrap, topic, count):
    """Reads `count` records as a member of a group, commits, and leaves. Returns the position."""
    settings = {"group.id": topic, "auto.offset.reset": "earliest", "enable.auto.commit": False}
    consumer = Consumer({"bootstrap.servers": bootstrap, **settings})
    consumer.subscribe([topic])
    for _ in range(count):
        record = consumer.poll(30)
        if record is None or record.error():
            raise RuntimeError(f"no record: {record and record.error()}")
        print("read", record.value().decode().split()[0], flush=True)
        last = record
    consumer.commit(last, asynchronous=False)
    consumer.close()


def transactions(bootstrap, topic):
    producer = Producer({"bootstrap.servers": bootstrap, "transactional.id": topic})
    producer.init_transactions()
    for value in ("aborted", "committed"):
        producer.begin_transaction()
        producer.produce(topic, value)
        producer.flush()
        if value == "aborted":
            producer.abort_transaction()
        else:
            producer.commit_transaction()
        print(value, flush=True)


def main(bootstrap, topic, start, first, codecs):
    print("version", libversion()[0], flush=True)
    start, first, codecs = int(start), int(first), codecs.split(",")
    for number, codec in enumerate(codecs):
        producer = Producer({"bootstrap.servers": bootstrap, "compression.type": codec, "linger.ms": 50})
        for record in range(RECORDS_PER_CODEC):
            produce(producer, topic, start, first + number * RECORDS_PER_CODEC + record, codec)
        if producer.flush(30):
            raise RuntimeError("records are not acknowledged")
    print("listed", len(producer.list_topics().topics[topic].partitions), flush=True)

    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "none"})
    end = first + len(codecs) * RECORDS_PER_CODEC
    for number in range(first, end):
        found = consumer.offsets_for_times([TopicPartition(topic, 0, start + number)], 30)
        print("found", found[0].offset, flush=True)
    consumer.close()

    consume(bootstrap, topic, first)
    consume(bootstrap, topic, end - first)
    transactions(bootstrap, topic)


main(*sys.argv[1:])
