// KafkaJS for GrowingTopicScenario, which describes arguments and output.
'use strict';

const { setTimeout } = require('node:timers/promises');
const { Kafka, logLevel } = require('kafkajs');

const [bootstrap, topic, keys] = process.argv.slice(2);
const retry = { initialRetryTime: 100, maxRetryTime: 500, retries: 200 };
const kafka = new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.NOTHING, retry });

// One record at a time: KafkaJS can lose some records of a larger send when a leader changes.
async function produce() {
  const producer = kafka.producer({ retry });
  await producer.connect();
  process.stdin.resume();
  let number = 0;
  for (; !process.stdin.readableEnded; number++) {
    const value = `kafkajs-${number}`;
    await producer.send({ topic, messages: [{ key: `kafkajs-${number % keys}`, value }] });
    console.log('ack', value);
    await setTimeout(50);
  }
  console.log('stopped', number);
}

async function consume() {
  const consumer = kafka.consumer({ groupId: 'kafkajs', heartbeatInterval: 500, minBytes: 10_000, maxWaitTimeInMs: 300, retry });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => console.log('read', `${message.value}`) });
}

Promise.all([produce(), consume()]).catch((error) => {
  console.error(error);
  process.exit(1);
});
