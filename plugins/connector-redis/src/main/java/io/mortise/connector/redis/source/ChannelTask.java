// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis.source;

import static io.mortise.connector.redis.client.RedisClient.text;

import io.mortise.connector.redis.client.RedisClient;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Reads channels. Redis disconnects a slow subscriber, so no backlog builds up in the task. */
final class ChannelTask implements SourceTask {
    private static final int LOOKS = 50;
    private static final long PAUSE_MILLIS = 20;

    private final TaskContext context;
    private final Settings settings;
    private @Nullable RedisClient client;

    ChannelTask(TaskContext context) {
        this.context = context;
        this.settings = context.settings();
    }

    @Override
    public void start(Map<String, String> positions) throws RetriableException {
        RedisClient opened = RedisClient.open(context);
        client = opened;
        for (String channel : settings.list(SourceSettings.CHANNELS)) {
            opened.subscribe(channel, channel.contains("*") || channel.contains("?"));
        }
    }

    @Override
    public List<SourceRecord> poll() throws RetriableException, InterruptedException {
        RedisClient open = client;
        if (open == null) {
            throw new IllegalStateException("poll before start");
        }
        List<SourceRecord> records = new ArrayList<>();
        for (int look = 0; look < LOOKS && records.isEmpty(); look++) {
            if (look > 0) {
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
            for (List<?> message : open.messages()) {
                if (text(message.getFirst()).endsWith("message")) { // skips subscribe replies
                    records.add(record(message));
                }
            }
        }
        return records;
    }

    private SourceRecord record(List<?> message) {
        byte[] channel = (byte[]) message.get(message.size() - 2);
        return new SourceRecord(
                SourceSettings.topic(settings, text(channel)),
                -1,
                -1,
                channel, // as the key, keeps the channel's messages in order
                (byte[]) message.getLast(),
                List.of(),
                null);
    }

    @Override
    public void stop() {
        if (client != null) {
            client.close();
            client = null;
        }
    }

    @Override
    public void close() {
        stop();
    }
}
