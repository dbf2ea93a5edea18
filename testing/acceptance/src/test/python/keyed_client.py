"""librdkafka with its default partitioner for GrowingTopicScenario, which describes arguments and output."""

import sys
import threading
import time

from confluent_kafka import Consumer, Producer

bootstrap, topic, keys = sys.argv[1:]


def on_delivery(error, message):
    print(f"failed {error}" if error else f"ack {message.value().decode()}", flush=True)


common = {"bootstrap.servers": bootstrap, "reconnect.backoff.max.ms": 500}
producer = Producer({**common, "enable.idempotence": True})
consumer = Consumer(
    {
        **common,
        "group.id": "librdkafka",
        "auto.offset.reset": "earliest",
        "auto.commit.interval.ms": 500,
        "heartbeat.interval.ms": 500,
    }
)
consumer.subscribe([topic])
open_input = threading.Thread(target=sys.stdin.read)
open_input.start()
number = 0
while True:
    if open_input.is_alive():
        producer.produce(topic, f"librdkafka-{number}", f"librdkafka-{number % int(keys)}", on_delivery=on_delivery)
        producer.poll(0)
        number += 1
    elif producer is not None:
        producer.flush()
        producer = None
        print("stopped", number, flush=True)
    for message in consumer.consume(1000, 0):
        if not message.error():
            print("read", message.value().decode(), flush=True)
    time.sleep(0.05)
