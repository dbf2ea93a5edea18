// KafkaJS for DelayedRecordsScenario and ViewScenario: prints the values of the first records of a topic.
'use strict';

const { Kafka, logLevel } = require('kafkajs');

const [bootstrap, topic, count] = process.argv.slice(2);
const consumer = new Kafka({ brokers: [bootstrap], logLevel: logLevel.WARN }).consumer({ groupId: `${topic}-kafkajs` });

async function main() {
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  let seen = 0;
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, (event) => reject(event.payload.error));
    const eachMessage = async ({ message }) => {
      console.log(`${message.value}`);
      if (++seen === Number(count)) resolve();
    };
    consumer.run({ eachMessage }).catch(reject);
  });
  await consumer.disconnect();
}

main().then(
  () => process.exit(0),
  (error) => {
    console.error(error);
    process.exit(1);
  },
);
