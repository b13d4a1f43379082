// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis.source;

import io.mortise.connector.redis.client.RedisClient;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TrustedCertificates;

import java.util.ArrayList;
import java.util.List;

/** Settings of the sources. */
final class SourceSettings {
    static final String STREAMS = "redis.streams";
    static final String CHANNELS = "redis.channels";
    static final String GROUP = "redis.group";
    static final String STARTUP = "startup.mode";
    static final String LATEST = "latest";
    private static final String TOPIC = "topic";
    private static final String NAME = "${name}";

    private SourceSettings() {}

    static List<Setting> streams() {
        return List.of(
                RedisClient.ADDRESS,
                TrustedCertificates.SETTING,
                Setting.list(STREAMS, "Keys of the streams to read.").need(),
                Setting.text(
                        GROUP,
                        "The consumer group to read in, which is created if it does "
                                + "not exist. Without a group, the connector receives all "
                                + "entries."),
                Setting.text(STARTUP, "Where a new connector begins.")
                        .oneOf("earliest", LATEST)
                        .orElse("earliest"),
                topic("stream"));
    }

    static List<Setting> channels() {
        return List.of(
                RedisClient.ADDRESS,
                TrustedCertificates.SETTING,
                Setting.list(
                                CHANNELS,
                                "Channels to subscribe to; * and ? in a name are " + "wildcards.")
                        .need(),
                topic("channel"));
    }

    private static Setting topic(String of) {
        return Setting.text(
                        TOPIC, "The destination topic; " + NAME + " is the name of the " + of + ".")
                .orElse(NAME);
    }

    static List<SettingFault> faults(Settings settings, String names) {
        List<SettingFault> faults = new ArrayList<>(RedisClient.faults(settings));
        if (settings.list(names).isEmpty()) {
            faults.add(new SettingFault(names, "must contain at least one name"));
        }
        return faults;
    }

    /**
     * Returns the topic for a stream or channel, with invalid characters replaced by underscores.
     */
    static String topic(Settings settings, String name) {
        return settings.text(TOPIC).replace(NAME, name).replaceAll("[^a-zA-Z0-9._-]", "_");
    }
}
