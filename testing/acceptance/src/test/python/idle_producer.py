"""A producer with librdkafka's defaults, which writes 24 keys for each line of its input: BOOTSTRAP TOPIC

The line is the value of these records, and the topic is the client id.
"""

import sys

from confluent_kafka import Producer

bootstrap, topic = sys.argv[1:]
producer = Producer({"bootstrap.servers": bootstrap, "client.id": topic})
for line in sys.stdin:
    errors = []
    for key in range(24):
        producer.produce(topic, line.strip(), f"k{key}", on_delivery=lambda error, _, found=errors: found.append(error))
    producer.flush()
    print("failed" if any(errors) else "written", line.strip(), flush=True)
