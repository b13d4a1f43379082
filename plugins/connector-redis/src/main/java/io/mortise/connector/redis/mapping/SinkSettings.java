// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis.mapping;

import io.mortise.connector.redis.client.RedisClient;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TrustedCertificates;

import java.util.ArrayList;
import java.util.List;

/** Settings of the sink. */
public final class SinkSettings {
    static final String TYPE = "redis.type";
    static final String KEY = "redis.key";
    static final String LENGTH = "redis.stream.maxlen";
    static final String EXPIRE = "redis.expire.seconds";

    static final String MISSING_FIELDS = "missing.fields";

    static final String STREAM = "stream";
    static final String HASH = "hash";
    static final String STRING = "string";
    static final String LIST = "list";
    static final String SET = "set";
    static final String CHANNEL = "channel";

    private static final String WHERE = "Where to";

    private SinkSettings() {}

    public static List<Setting> all() {
        return List.of(
                RedisClient.ADDRESS,
                TrustedCertificates.SETTING,
                Setting.text(
                                TYPE,
                                "How records are written: as stream entries, hashes, "
                                        + "strings, list or set elements, or channel messages.")
                        .oneOf(STREAM, HASH, STRING, LIST, SET, CHANNEL)
                        .orElse(STREAM)
                        .in(WHERE),
                Setting.text(
                                KEY,
                                "The key or channel name, in which ${topic}, ${key} "
                                        + "and ${value.FIELD} are replaced from the record. "
                                        + "Default: ${topic}:${key} for hashes and strings, "
                                        + "otherwise ${topic}.")
                        .in(WHERE),
                Setting.integer(
                                LENGTH,
                                "The approximate maximum length of a stream, or 0 for"
                                        + " no limit. Redis trims the oldest entries.")
                        .between(0, Long.MAX_VALUE)
                        .orElse("0")
                        .onlyIf(TYPE + "=" + STREAM)
                        .in(WHERE),
                Setting.text(
                                MISSING_FIELDS,
                                "Whether a hash keeps the fields that a record lacks. auto deletes"
                                        + " them if the record is a replaced document.")
                        .oneOf("auto", "keep")
                        .orElse("auto")
                        .onlyIf(TYPE + "=" + HASH)
                        .in(WHERE),
                Setting.integer(
                                EXPIRE,
                                "The seconds after its last write at which a key expires, or 0 for "
                                        + "never.")
                        .between(0, Integer.MAX_VALUE)
                        .orElse("0")
                        .in(WHERE));
    }

    /** Validates the sink's settings and their combinations. */
    public static List<SettingFault> faults(Settings settings) {
        List<SettingFault> faults = new ArrayList<>(RedisClient.faults(settings));
        try {
            key(settings);
        } catch (IllegalArgumentException e) {
            faults.add(new SettingFault(KEY, String.valueOf(e.getMessage())));
        }
        if (settings.text(TYPE).equals(CHANNEL) && settings.integer(EXPIRE) > 0) {
            faults.add(
                    new SettingFault(
                            EXPIRE, "does not apply to a channel, which stores no messages"));
        }
        return faults;
    }

    static KeyPattern key(Settings settings) {
        String type = settings.text(TYPE);
        boolean ofEachKey = type.equals(HASH) || type.equals(STRING);
        String byDefault = ofEachKey ? "${topic}:${key}" : "${topic}";
        return new KeyPattern(settings.has(KEY) ? settings.text(KEY) : byDefault);
    }

    /** Returns true if each record becomes a hash. */
    public static boolean writesHashes(Settings settings) {
        return settings.text(TYPE).equals(HASH);
    }

    /** Returns true if a record replaces what an earlier one wrote to the same Redis key. */
    public static boolean replacesValues(Settings settings) {
        return writesHashes(settings) || settings.text(TYPE).equals(STRING);
    }

    /** Returns true if records with different record keys never share a Redis key. */
    public static boolean usesRecordKey(Settings settings) {
        return key(settings).usesRecordKey();
    }
}
