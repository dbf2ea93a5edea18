"""Prints the values of a topic's only partition with kafka-python, and ends at its end: BOOTSTRAP TOPIC

Only those with the key "key": version 2.0.2 knows no transactions, and returns control records, also their markers.
"""

import sys

from kafka import KafkaConsumer, TopicPartition

consumer = KafkaConsumer(bootstrap_servers=sys.argv[1], auto_offset_reset="earliest")
partition = TopicPartition(sys.argv[2], 0)
consumer.assign([partition])
end = consumer.end_offsets([partition])[partition]
while consumer.position(partition) < end:
    for record in consumer.poll(200).get(partition, []):
        if record.key == b"key":
            print(record.value.decode(), flush=True)
