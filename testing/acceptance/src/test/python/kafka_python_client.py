"""kafka-python for ClientsScenario, which describes arguments and output."""

import sys

from kafka import KafkaConsumer, KafkaProducer, TopicPartition

RECORDS_PER_CODEC = 3


def consume(bootstrap, topic, count):
    """Reads `count` records as a member of a group, commits, and leaves."""
    consumer = KafkaConsumer(
        topic,
        bootstrap_servers=bootstrap,
        group_id=topic,
        auto_offset_reset="earliest",
        enable_auto_commit=False,
        max_poll_records=count,
        consumer_timeout_ms=30000,
    )
    for _ in range(count):
        print("read", next(consumer).value.decode().split()[0], flush=True)
    consumer.commit()
    consumer.close()


def main(bootstrap, topic, start, first, codecs):
    start, first, codecs = int(start), int(first), codecs.split(",")
    for at, codec in enumerate(codecs):
        producer = KafkaProducer(
            bootstrap_servers=bootstrap, acks="all", linger_ms=50, compression_type=None if codec == "none" else codec
        )
        sent = []
        for number in range(first + at * RECORDS_PER_CODEC, first + (at + 1) * RECORDS_PER_CODEC):
            value, key = f"{number} {'.' * 200}".encode(), f"key {number}".encode()
            headers = [("codec", codec.encode())]
            sent.append(producer.send(topic, value, key, headers, timestamp_ms=start + number))
        for future in sent:
            future.get(30)
        producer.close()

    consumer = KafkaConsumer(bootstrap_servers=bootstrap)
    if topic not in consumer.topics():
        raise RuntimeError(f"{topic} is not listed")
    print("listed", len(consumer.partitions_for_topic(topic)), flush=True)
    partition = TopicPartition(topic, 0)
    end = first + len(codecs) * RECORDS_PER_CODEC
    for number in range(first, end):
        print("found", consumer.offsets_for_times({partition: start + number})[partition].offset, flush=True)
    consumer.close()

    consume(bootstrap, topic, first)
    consume(bootstrap, topic, end - first)


main(*sys.argv[1:])
