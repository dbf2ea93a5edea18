import os
from confluent_kafka import Consumer, KafkaException, Producer

cluster = {"bootstrap.servers": os.environ.get("MILLRACE_BOOTSTRAP", "127.0.0.1:9092")}
names = ["Anna", "Bela", "Chen"]

def check(error, record):
    if error:
        raise KafkaException(error)

producer = Producer({**cluster, "enable.idempotence": True, "partitioner": "murmur2_random"})
for name in names:
    producer.produce("hello-python", key=name, value=f"Hello, {name}", on_delivery=check)
producer.flush()  # waits for the acknowledgements

consumer = Consumer({**cluster, "group.id": "python-app", "auto.offset.reset": "earliest", "enable.auto.commit": False})
consumer.subscribe(["hello-python"])
try:
    for _ in names:  # a service would loop until it is stopped
        record = consumer.poll()
        check(record.error(), record)
        print(record.offset(), record.value().decode())
        consumer.commit(record, asynchronous=False)
finally:
    consumer.close()
