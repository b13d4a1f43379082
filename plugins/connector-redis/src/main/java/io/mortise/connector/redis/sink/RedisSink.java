// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis.sink;

import io.mortise.connector.redis.client.RedisClient;
import io.mortise.connector.redis.mapping.RecordMapper;
import io.mortise.connector.redis.mapping.SinkSettings;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.RecordPreview;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.connector.TaskPlacement;

import redis.clients.jedis.Protocol.Command;

import java.util.List;

/** Writes records to Redis streams, hashes, strings, lists, sets and channels. */
public final class RedisSink implements SinkConnector {
    @Override
    public String name() {
        return "sink";
    }

    @Override
    public String description() {
        return "Writes records to keys and channels of Redis.";
    }

    @Override
    public List<Setting> settings() {
        return SinkSettings.all();
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        return SinkSettings.faults(settings);
    }

    @Override
    public void test(TaskContext context) throws Exception {
        try (RedisClient client = RedisClient.open(context)) {
            client.ask(Command.PING);
        }
    }

    @Override
    public SinkTask task(TaskContext context) {
        return new RedisSinkTask(context);
    }

    @Override
    public boolean keepsPositions(Settings settings) {
        return true;
    }

    @Override
    public boolean acceptsReusedOffsets(Settings settings) {
        return true;
    }

    /** Positions are written in the same MULTI as the data. */
    @Override
    public Guarantee guarantee(Settings settings) {
        return Guarantee.EXACTLY_ONCE;
    }

    @Override
    public boolean needsJson(Settings settings) {
        return SinkSettings.writesHashes(settings);
    }

    @Override
    public RetainedClear retainedClear(Settings settings) {
        return SinkSettings.writesHashes(settings)
                ? RetainedClear.TOMBSTONE
                : RetainedClear.DELIVER;
    }

    @Override
    public boolean replacesRows(Settings settings) {
        return SinkSettings.replacesValues(settings);
    }

    @Override
    public boolean needsWholeTopics(Settings settings) {
        return replacesRows(settings) && !SinkSettings.usesRecordKey(settings);
    }

    @Override
    public List<RecordPreview> preview(TaskContext context, List<SinkRecord> records) {
        var mapper = new RecordMapper(context.settings());
        return records.stream().map(record -> mapper.map(record).preview()).toList();
    }

    @Override
    public TaskPlacement placement(Settings settings) {
        return TaskPlacement.ANY_NODES;
    }
}
