// KafkaJS for ClientsScenario, which describes arguments and output.
'use strict';

const { Kafka, CompressionTypes, CompressionCodecs, logLevel } = require('kafkajs');

CompressionCodecs[CompressionTypes.Snappy] = require('kafkajs-snappy');

const RECORDS_PER_CODEC = 3;
const TYPES = { none: CompressionTypes.None, gzip: CompressionTypes.GZIP, snappy: CompressionTypes.Snappy };

const [bootstrap, topic, ...rest] = process.argv.slice(2);
const [start, first] = rest.map(Number);
const codecs = rest[2].split(',');
const end = first + codecs.length * RECORDS_PER_CODEC;
const kafka = new Kafka({ brokers: [bootstrap], logLevel: logLevel.WARN, retry: { initialRetryTime: 100, retries: 10 } });

async function produce() {
  const producer = kafka.producer();
  await producer.connect();
  for (const [at, codec] of codecs.entries()) {
    const messages = [];
    for (let i = 0; i < RECORDS_PER_CODEC; i++) {
      const number = first + at * RECORDS_PER_CODEC + i;
      // If only some records have a timestamp, KafkaJS ignores the others in the batch's largest timestamp.
      const timestamp = number === end - 1 ? undefined : `${start + number}`;
      messages.push({ key: `key ${number}`, value: `${number} ${'.'.repeat(200)}`, timestamp, headers: { codec } });
    }
    await producer.send({ topic, compression: TYPES[codec], messages });
  }
  await producer.disconnect();
}

async function lookUp() {
  const admin = kafka.admin();
  await admin.connect();
  if (!(await admin.listTopics()).includes(topic)) throw new Error(`${topic} is not listed`);
  console.log('listed', (await admin.fetchTopicMetadata({ topics: [topic] })).topics[0].partitions.length);
  for (let number = first; number < end; number++) {
    console.log('found', (await admin.fetchTopicOffsetsByTimestamp(topic, start + number))[0].offset);
  }
  await admin.disconnect();
}

// Reads `count` records as a member of a group, commits, and leaves.
async function consume(count) {
  const consumer = kafka.consumer({ groupId: topic });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  let seen = 0;
  const last = await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, (event) => reject(event.payload.error));
    const eachMessage = async ({ message }) => {
      if (seen++ >= count) return;
      console.log('read', `${message.value}`.split(' ')[0]);
      if (seen === count) resolve(Number(message.offset));
    };
    consumer.run({ autoCommit: false, eachMessage }).catch(reject);
  });
  await consumer.commitOffsets([{ topic, partition: 0, offset: `${last + 1}` }]);
  await consumer.disconnect();
}

async function writeInTransactions() {
  const producer = kafka.producer({ transactionalId: topic, maxInFlightRequests: 1, idempotent: true });
  await producer.connect();
  for (const value of ['aborted', 'committed']) {
    const transaction = await producer.transaction();
    await transaction.send({ topic, messages: [{ value }] });
    await (value === 'aborted' ? transaction.abort() : transaction.commit());
  }
  await producer.disconnect();
}

async function main() {
  await produce();
  await lookUp();
  await consume(first);
  await consume(end - first);
  await writeInTransactions();
}

main().then(
  () => process.exit(0),
  (error) => {
    console.error(error);
    process.exit(1);
  },
);
