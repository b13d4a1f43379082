// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

process.env.HOME = process.cwd(); // the client keeps its log below it
const assert = require('node:assert/strict');
const {Producer, SimpleConsumer, PushConsumer, ConsumeResult} = require('rocketmq-client-nodejs');

const COMMIT = 1;
const common = {endpoints: process.env.URL, namespace: '', requestTimeout: 30000};
const text = message => message.body.toString();

async function started(client) {
    await client.startup();
    return client;
}

/** Receives and acknowledges so many. */
async function receive(group, topic, count) {
    const consumer = await started(new SimpleConsumer({...common, consumerGroup: group, subscriptions: new Map([[topic, '*']]), awaitDuration: 1000}));
    const all = [];
    while (all.length < count) {
        for (const message of await consumer.receive(8, 60000)) {
            assert.ok(!message.corrupted);
            all.push(message);
            await consumer.ack(message);
        }
    }
    await consumer.shutdown();
    return all;
}

async function main() {
    const producer = await started(new Producer({...common, checker: {check: async () => COMMIT}}));
    const send = (topic, body, more, transaction) => producer.send({topic, body: Buffer.from(body), ...more}, transaction);

    const receipt = await send('node', 'größe', {tag: 'a', keys: ['k'], properties: new Map([['city', 'Köln']])});
    const [plain] = await receive('node', 'node', 1);
    assert.deepEqual([text(plain), plain.messageId, plain.tag, plain.keys, plain.properties.get('city')], ['größe', receipt.messageId, 'a', ['k'], 'Köln']);

    const numbers = [...'0123456789'];
    for (const number of numbers) await send('node-fifo', number, {messageGroup: 'one'});
    assert.deepEqual((await receive('node-fifo', 'node-fifo', 10)).map(text), numbers);

    const far = await send('node-delay', 'recalled', {delay: 600000});
    assert.equal((await producer.recallMessage('node-delay', far.recallHandle)).messageId, far.messageId);
    await send('node-delay', 'due', {delay: 300});
    assert.deepEqual((await receive('node', 'node-delay', 1)).map(text), ['due']);

    const transaction = producer.beginTransaction();
    await send('node-paid', 'committed', {}, transaction);
    await transaction.commit();
    await send('node-paid', 'checked', {}, producer.beginTransaction());
    assert.deepEqual((await receive('node', 'node-paid', 2)).map(text).sort(), ['checked', 'committed']);

    const attempts = [];
    const consume = message => attempts.push(message.deliveryAttempt) && ConsumeResult.FAILURE;
    await send('node-push', 'bad');
    await started(new PushConsumer({...common, consumerGroup: 'node-push', subscriptions: new Map([['node-push', '*']]), messageListener: {consume}}));
    assert.deepEqual((await receive('node', '%DLQ%node-push', 1)).map(text), ['bad']);
    assert.deepEqual(attempts, [1, 2]);

    console.log('all is well');
    process.exit(0);
}

setTimeout(() => assert.fail('not done in time'), 240000);
main();
