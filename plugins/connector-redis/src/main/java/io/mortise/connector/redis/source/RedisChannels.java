// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis.source;

import io.mortise.connector.redis.client.RedisClient;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;

import redis.clients.jedis.Protocol.Command;

import java.util.List;

/** Reads messages from Redis channels into topics. */
public final class RedisChannels implements SourceConnector {
    @Override
    public String name() {
        return "channels";
    }

    @Override
    public String description() {
        return "Reads messages from Redis channels.";
    }

    @Override
    public List<Setting> settings() {
        return SourceSettings.channels();
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        return SourceSettings.faults(settings, SourceSettings.CHANNELS);
    }

    @Override
    public void test(TaskContext context) throws Exception {
        try (RedisClient client = RedisClient.open(context)) {
            client.ask(Command.PING);
        }
    }

    @Override
    public SourceTask task(TaskContext context) {
        return new ChannelTask(context);
    }

    /** Redis does not keep messages for disconnected subscribers. */
    @Override
    public Guarantee guarantee(Settings settings) {
        return Guarantee.AT_MOST_ONCE;
    }
}
