"""librdkafka for DelayedRecordsScenario: prints the values of the first records of a topic."""

import sys

from confluent_kafka import Consumer

bootstrap, topic, count = sys.argv[1:]
consumer = Consumer(
    {"bootstrap.servers": bootstrap, "group.id": topic + "-librdkafka", "auto.offset.reset": "earliest"}
)
consumer.subscribe([topic])
seen = 0
while seen < int(count):
    message = consumer.poll(1)
    if message is None:
        continue
    if message.error():
        sys.exit(str(message.error()))
    print(message.value().decode(), flush=True)
    seen += 1
consumer.close()
