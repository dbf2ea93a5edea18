// Writes records with a schema, and reads them back: schema_client.mjs LIBRARY TYPE BOOTSTRAP REGISTRY TOPIC
//
// Prints the schema id and the decoded records. LIBRARY is confluent or kafkajs, TYPE is avro, protobuf or json.
import { Kafka, logLevel } from 'kafkajs';

const [library, type, bootstrap, registry, topic] = process.argv.slice(2);
const kafka = new Kafka({ brokers: [bootstrap], logLevel: logLevel.ERROR });
const orders = [{ id: 1, customer: 'Zoë' }, { id: 2, customer: '' }];

const schemas = {
  avro: JSON.stringify({
    type: 'record',
    name: 'Order',
    namespace: 'acme',
    fields: [{ name: 'id', type: 'int' }, { name: 'customer', type: 'string' }],
  }),
  protobuf: 'syntax = "proto3";\npackage acme;\nmessage Order {\n  int32 id = 1;\n  string customer = 2;\n}\n',
  json: JSON.stringify({
    $schema: 'http://json-schema.org/draft-07/schema#',
    title: 'Order',
    type: 'object',
    properties: { id: { type: 'integer' }, customer: { type: 'string' } },
    required: ['id'],
  }),
};

/** An encoder and a decoder; the decoder has its own client, so it asks the registry for the schema. */
async function confluent() {
  const lib = await import('@confluentinc/schemaregistry');
  const client = () => new lib.SchemaRegistryClient({ baseURLs: [registry] });
  const value = lib.SerdeType.VALUE;
  if (type === 'avro' || type === 'json') {
    const [Serializer, Deserializer] =
      type === 'avro' ? [lib.AvroSerializer, lib.AvroDeserializer] : [lib.JsonSerializer, lib.JsonDeserializer];
    const schemaType = type.toUpperCase();
    const id = await client().register(`${topic}-value`, { schemaType, schema: schemas[type] });
    const serializer = new Serializer(client(), value, { useLatestVersion: true });
    const deserializer = new Deserializer(client(), value, {});
    return { id, encode: (order) => serializer.serialize(topic, order), decode: (b) => deserializer.deserialize(topic, b) };
  }
  const { createFileRegistry, create } = await import('@bufbuild/protobuf');
  const { FileDescriptorProtoSchema, FileDescriptorSetSchema, FieldDescriptorProto_Type: kind } =
    await import('@bufbuild/protobuf/wkt');
  const field = (name, number, fieldType) => ({ name, number, type: fieldType, label: 1, jsonName: name });
  const file = create(FileDescriptorProtoSchema, {
    name: 'order.proto',
    package: 'acme',
    syntax: 'proto3',
    messageType: [{ name: 'Order', field: [field('id', 1, kind.INT32), field('customer', 2, kind.STRING)] }],
  });
  const types = createFileRegistry(create(FileDescriptorSetSchema, { file: [file] }));
  const order = types.getMessage('acme.Order');
  const serializer = new lib.ProtobufSerializer(client(), value, { autoRegisterSchemas: true });
  serializer.registry.add(order);
  const deserializer = new lib.ProtobufDeserializer(client(), value, {});
  return {
    encode: (each) => serializer.serialize(topic, create(order, each)),
    decode: async (bytes) => {
      const { id, customer } = await deserializer.deserialize(topic, bytes);
      return { id, customer };
    },
  };
}

async function kafkaJs() {
  const { SchemaRegistry, SchemaType } = await import('@kafkajs/confluent-schema-registry');
  const client = () => new SchemaRegistry({ host: registry });
  const schema = { type: SchemaType[type.toUpperCase()], schema: schemas[type] };
  const { id } = await client().register(schema, { subject: `${topic}-value` });
  const [writer, reader] = [client(), client()];
  return { id, encode: (order) => writer.encode(id, order), decode: (bytes) => reader.decode(bytes) };
}

const { encode, decode } = library === 'confluent' ? await confluent() : await kafkaJs();
const producer = kafka.producer();
await producer.connect();
await producer.send({ topic, messages: await Promise.all(orders.map(async (order) => ({ value: await encode(order) }))) });
await producer.disconnect();

const consumer = kafka.consumer({ groupId: topic });
await consumer.connect();
await consumer.subscribe({ topics: [topic], fromBeginning: true });
let count = 0;
await new Promise((resolve, reject) => {
  consumer.run({
    eachMessage: async ({ message }) => {
      try {
        const { id, customer } = await decode(message.value);
        console.log(`schema ${message.value.readInt32BE(1)}: ${id} ${customer}`);
        if (++count === orders.length) resolve();
      } catch (e) {
        reject(e);
      }
    },
  });
});
await consumer.disconnect();
process.exit(0);
