// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import io.mortise.spi.connector.LinkConnector;
import io.mortise.spi.connector.LinkRemote;
import io.mortise.spi.connector.LinkTask;
import io.mortise.spi.connector.RemoteRegistry;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Copies topics of a remote Kafka cluster with their offsets and configs. */
final class KafkaLink extends KafkaReader implements LinkConnector {
    static final String GROUPS = "source.groups";
    static final String TRUSTED = "source.trusted";
    static final String EXCLUDED_CONFIGS = "topic.configs.exclude";
    static final String BANDWIDTH = "max.bytes.per.second";
    private static final String COMPRESSION = "compression";
    private static final String FOLLOW_DELETIONS = "follow.deletions";
    private static final String ISOLATION = KafkaSource.CONSUMER + ".isolation.level";
    private static final String GROUP = "Topics";

    /** Below this, the responses that carry no records could use up the bandwidth. */
    private static final long MIN_BANDWIDTH = 10_000;

    @Override
    public String name() {
        return "link";
    }

    @Override
    public String description() {
        return "Copies topics of another Kafka cluster with their offsets and configs.";
    }

    @Override
    public List<Setting> settings() {
        List<Setting> settings = new ArrayList<>();
        Stream.of(
                        Setting.list(KafkaSource.TOPICS, "Comma-separated remote topics to copy."),
                        Setting.text(
                                KafkaSource.PATTERN,
                                "A regular expression that selects remote topics by their whole"
                                        + " name."),
                        Setting.list(
                                GROUPS,
                                "The consumer groups whose offsets follow: names, and prefixes that"
                                        + " end in *."),
                        Setting.flag(
                                TRUSTED,
                                "Whether the source is a Mortise whose messages keep their QoS,"
                                        + " expiry, publisher and other properties. Required once a"
                                        + " topic has such messages."),
                        Setting.list(
                                EXCLUDED_CONFIGS,
                                "Topic configs that do not follow the source, such as"
                                        + " retention.ms."),
                        Setting.flag(
                                        FOLLOW_DELETIONS,
                                        "Whether the source may delete copied records, by a later"
                                                + " start offset or by configs that keep less.")
                                .orElse("false"),
                        Setting.text(
                                        COMPRESSION,
                                        "The codec of the copy, which its Kafka consumers must"
                                                + " support. By default, each topic keeps the codec"
                                                + " that it has in the source.")
                                .oneOf("source", "zstd", "lz4", "snappy", "gzip", "none")
                                .orElse("source"))
                .forEach(it -> settings.add(it.in(GROUP)));
        settings.add(
                Setting.integer(
                                BANDWIDTH,
                                "Limits the bytes that the link fetches to copy records, as they"
                                        + " are compressed on the line; 0 for no limit. Each task"
                                        + " gets an equal share.")
                        .between(0, Long.MAX_VALUE)
                        .orElse("0")
                        .in("Connection"));
        settings.addAll(Cluster.settings(KafkaSource.CONSUMER));
        settings.addAll(LinkRegistry.SETTINGS);
        return settings;
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        List<SettingFault> faults = KafkaSource.faults(settings);
        if (settings.has(ISOLATION)) {
            faults.add(new SettingFault(ISOLATION, "is controlled by the connector: remove it"));
        }
        long bandwidth = settings.integer(BANDWIDTH);
        if (bandwidth > 0 && bandwidth < MIN_BANDWIDTH) {
            faults.add(new SettingFault(BANDWIDTH, "must be 0, or at least " + MIN_BANDWIDTH));
        }
        if (!RemoteConfigs.LINKED.containsAll(settings.list(EXCLUDED_CONFIGS))) {
            faults.add(
                    new SettingFault(
                            EXCLUDED_CONFIGS,
                            "may only name " + String.join(", ", RemoteConfigs.LINKED)));
        }
        faults.addAll(LinkRegistry.faults(settings));
        return faults;
    }

    @Override
    public String compression(Settings settings) {
        return settings.text(COMPRESSION);
    }

    @Override
    public boolean followsDeletions(Settings settings) {
        return settings.flag(FOLLOW_DELETIONS);
    }

    @Override
    public boolean trustsSource(Settings settings) {
        return settings.has(TRUSTED) && settings.flag(TRUSTED);
    }

    @Override
    public @Nullable RemoteRegistry schemaRegistry(Settings settings) {
        return LinkRegistry.of(settings);
    }

    @Override
    public boolean selects(Settings settings, String topic) {
        return RemoteTopics.selection(settings).test(topic);
    }

    @Override
    public List<String> groups(Settings settings) {
        return settings.list(GROUPS);
    }

    @Override
    public SourceAccess access(TaskContext context) throws Exception {
        Map<String, Object> config = Cluster.config(context.settings(), KafkaSource.CONSUMER);
        config.put("default.api.timeout.ms", 10_000);
        config.put("request.timeout.ms", 5_000);
        try {
            return Cluster.ask(config, RemoteAccess::read);
        } catch (Exception e) {
            throw Cluster.explain(e);
        }
    }

    @Override
    public LinkRemote remote(TaskContext context) {
        return new KafkaLinkRemote(context);
    }

    @Override
    public LinkTask task(TaskContext context) {
        return new KafkaLinkTask(context);
    }
}
