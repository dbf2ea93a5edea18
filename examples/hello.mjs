import kafkajs from 'kafkajs';

const brokers = (process.env.MILLRACE_BOOTSTRAP ?? '127.0.0.1:9092').split(',');
const kafka = new kafkajs.Kafka({ brokers, logLevel: kafkajs.logLevel.ERROR });
const names = ['Anna', 'Bela', 'Chen'];

const producer = kafka.producer({ idempotent: true });
await producer.connect();
await producer.send({ topic: 'hello-node', messages: names.map(name => ({ key: name, value: `Hello, ${name}` })) });
await producer.disconnect();

const consumer = kafka.consumer({ groupId: 'node-app' });
await consumer.connect();
await consumer.subscribe({ topic: 'hello-node', fromBeginning: true });
let left = names.length;
await consumer.run({
  eachMessage: async ({ message }) => { // KafkaJS commits after this has returned
    console.log(`${message.offset} ${message.value}`);
    if (--left === 0) consumer.disconnect(); // a service would run until it is stopped
  },
});
