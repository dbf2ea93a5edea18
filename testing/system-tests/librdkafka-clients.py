#!/usr/bin/python3 -u
"""librdkafka-clients.py BOOTSTRAP TOPIC: writes each line of the input to the topic, and reads the topic in a group.

Prints `acknowledged VALUE`, `failed ERROR` and `read PARTITION OFFSET VALUE`.
"""
import sys
import threading

from confluent_kafka import Consumer, Producer

bootstrap, topic = sys.argv[1:]
# As the manual recommends. With its defaults, the client alone waits a minute for a silent node.
timeouts = {"socket.timeout.ms": 2000, "request.timeout.ms": 2000, "socket.connection.setup.timeout.ms": 2000}
producer = Producer({"bootstrap.servers": bootstrap, "enable.idempotence": True, **timeouts})
consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": topic, "auto.offset.reset": "earliest"})


def on_delivery(error, record):
    print(f"failed {error}" if error else f"acknowledged {record.value().decode()}")


def write():
    for line in sys.stdin:
        producer.produce(topic, line.strip(), key=line[:8], on_delivery=on_delivery)


writer = threading.Thread(target=write, daemon=True)
writer.start()
consumer.subscribe([topic])
while writer.is_alive():
    producer.poll(0)
    message = consumer.poll(0.02)
    if message is None:
        continue
    if message.error():
        print(message.error(), file=sys.stderr)
    else:
        print("read", message.partition(), message.offset(), message.value().decode())
