// KafkaJS logs in in each way: login_client.js LOGINS CERTIFICATES DIRECTORY TOKEN_URL. ClientLoginsScenario
// describes arguments and output.
'use strict';

const { readFileSync } = require('node:fs');
const https = require('node:https');
const { Kafka, logLevel } = require('kafkajs');

const [logins, certificates, directory, tokenUrl] = process.argv.slice(2);
const ca = readFileSync(`${directory}/ca.pem`);

// What the provider issues to an application that shows its id and secret.
function fetchToken() {
  return new Promise((resolve, reject) => {
    const options = { method: 'POST', ca, auth: 'orders-app:orders-app' };
    const request = https.request(tokenUrl, options, async (response) => {
      let body = '';
      for await (const part of response) body += part;
      resolve({ value: JSON.parse(body).access_token });
    });
    request.on('error', reject);
    request.setHeader('Content-Type', 'application/x-www-form-urlencoded');
    request.end('grant_type=client_credentials');
  });
}

const certificate = readFileSync(`${directory}/client.pem`);
const WAYS = {
  'SCRAM-SHA-256': { sasl: { mechanism: 'scram-sha-256', username: 'ada', password: 'ada-secret' } },
  'SCRAM-SHA-512': { sasl: { mechanism: 'scram-sha-512', username: 'björn', password: 'björn-secret' } },
  PLAIN: { sasl: { mechanism: 'plain', username: 'alice', password: 'alice-secret' } },
  OAUTHBEARER: { sasl: { mechanism: 'oauthbearer', oauthBearerProvider: fetchToken } },
  certificate: { brokers: [certificates], ssl: { ca, cert: certificate, key: certificate } },
};

async function use(way) {
  const kafka = new Kafka({ brokers: [logins], ssl: { ca }, logLevel: logLevel.WARN, ...WAYS[way] });
  const admin = kafka.admin();
  await admin.connect();
  const topics = await admin.listTopics();
  await admin.disconnect();
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic: topics[0], messages: [{ value: way }] });
  await producer.disconnect();
  console.log(way, ...topics);
}

async function main() {
  for (const way of Object.keys(WAYS)) await use(way);
}

main().then(
  () => process.exit(0),
  (error) => {
    console.error(error);
    process.exit(1);
  },
);
