// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// What ClientProgramsTest asks of every client, with KafkaJS. Argument: the name that topics and groups begin with.
import kafkajs from 'kafkajs';

const name = process.argv[2];
const count = 100;
const kafka = new kafkajs.Kafka({brokers: [process.env.URL], logLevel: kafkajs.logLevel.WARN});
const createPartitioner = kafkajs.Partitioners.DefaultPartitioner;

async function producer(options) {
    const made = kafka.producer({idempotent: true, maxInFlightRequests: 1, createPartitioner, ...options});
    await made.connect();
    return made;
}

/** Reads `count` records in a group, and hands them to `use` while it is still a member. */
async function consume(topic, groupId, use) {
    const consumer = kafka.consumer({groupId, maxWaitTimeInMs: 100, maxBytesPerPartition: 1024});
    await consumer.connect();
    await consumer.subscribe({topic, fromBeginning: true});
    const records = [];
    await new Promise((resolve, reject) => {
        // KafkaJS restarts after a retriable error, such as a coordinator that is still loading.
        consumer.on(consumer.events.CRASH, event => event.payload.restart || reject(event.payload.error));
        const eachMessage = async ({partition, message}) => {
            if (records.push({partition, ...message}) === count) resolve();
        };
        consumer.run({autoCommit: false, eachMessage}).catch(reject);
    });
    const ends = new Map(records.map(it => [it.partition, String(Number(it.offset) + 1)]));
    await use(records, [...ends].map(([partition, offset]) => ({topic, partition, offset})), consumer);
    await consumer.disconnect();
}

const plain = await producer({});
const messages = Array.from({length: count}, (_, i) => ({key: `k${i}`, value: `${i}`}));
await plain.send({topic: `${name}-in`, messages, compression: kafkajs.CompressionTypes.GZIP});
await plain.disconnect();

await consume(`${name}-in`, `${name}-copy`, async (records, partitions) => {
    const copier = await producer({transactionalId: name});
    for (const outcome of ['aborted', 'committed']) {
        const transaction = await copier.transaction();
        await transaction.send({topic: `${name}-out`, messages: records.map(it => ({key: it.key, value: `${outcome} ${it.value}`}))});
        await transaction.sendOffsets({consumerGroupId: `${name}-copy`, topics: [{topic: `${name}-in`, partitions}]});
        await (outcome === 'aborted' ? transaction.abort() : transaction.commit());
    }
    await copier.disconnect();
});

await consume(`${name}-out`, `${name}-read`, async (records, ends, consumer) => {
    records.forEach(it => console.log(`read ${it.value}`));
    await consumer.commitOffsets(ends);
});

await consume('gaps', `${name}-gaps`, records => records.forEach(it => console.log(`gaps ${it.value}`)));
