// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.topic;

import static io.mortise.kernel.topic.TopicConfigKey.VALUE_SCHEMA_CHECK;
import static io.mortise.kernel.topic.TopicConfigKey.VALUE_SCHEMA_SUBJECT;

import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.ValueCheck;
import io.mortise.spi.protocol.SchemaProvider.Mode;
import io.mortise.spi.protocol.SchemaProvider.Schemas;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Consumer;

/** Checks and decodes the values of topics with the running schema plugin. Thread-safe. */
public final class TopicSchemas {
    private final Metadata metadata;
    private final ConcurrentLinkedDeque<Schemas> running = new ConcurrentLinkedDeque<>();

    /** Null on the active node. */
    private volatile @Nullable UnknownSchemas unknownSchemas;

    /** The configs of a topic with a check. */
    public record Rule(String subject, Mode mode) {
        static @Nullable Rule of(TopicConfigs configs) {
            String subject = configs.own().getOrDefault(VALUE_SCHEMA_SUBJECT.key, "");
            return subject.isEmpty()
                    ? null
                    : new Rule(
                            subject,
                            Mode.valueOf(
                                    configs.inForce(VALUE_SCHEMA_CHECK).toUpperCase(Locale.ROOT)));
        }
    }

    TopicSchemas(Metadata metadata) {
        this.metadata = metadata;
    }

    /**
     * Declares that this node's metadata may lag behind the active node's.
     *
     * @param sync runs a task once the node has all metadata that is committed at the call
     */
    public void catchUpWith(Consumer<Runnable> sync) {
        unknownSchemas = new UnknownSchemas(sync);
    }

    /** Uses a plugin's schemas until the registration is closed. */
    public Registration add(Schemas schemas) {
        running.addFirst(schemas);
        return () -> running.remove(schemas);
    }

    /** Returns true if a topic refuses writes while no schema plugin runs. */
    public static boolean needsPlugin(BrokerTopic topic) {
        Rule rule = topic.settings().valueRule();
        return rule != null && rule.mode() != Mode.WARN;
    }

    /** Returns the subject that a topic's config names, or null. */
    public static @Nullable String subjectOf(BrokerTopic topic) {
        Rule rule = topic.settings().valueRule();
        return rule == null ? null : rule.subject();
    }

    @Nullable ValueCheck check(BrokerTopic topic, Rule rule) {
        Schemas schemas = running.peekFirst();
        if (schemas != null) {
            ValueCheck check = schemas.check(topic, rule.subject(), rule.mode());
            return (bytes, index, length, header) -> {
                Refusal refusal = check.check(bytes, index, length, header);
                return refusal != null && refusal.reason() == Reason.UNKNOWN_RESOURCE
                        ? unknown(topic, refusal.message())
                        : refusal;
            };
        }
        return rule.mode() == Mode.WARN
                ? null
                : (_, _, _, _) ->
                        new Refusal(
                                Reason.NOT_READY,
                                "topic '%s' has %s, but the plugin schema-registry is not running"
                                        .formatted(topic.name(), VALUE_SCHEMA_SUBJECT.key));
    }

    private Refusal unknown(BrokerTopic topic, String description) {
        UnknownSchemas lagging = unknownSchemas;
        return lagging == null
                ? new Refusal(Reason.SCHEMA_MISMATCH, description)
                : lagging.refusal(topic.tenant(), description);
    }

    /**
     * Returns a value as JSON if it names a version of its topic's subject, and otherwise null. An
     * id of another subject may have come from another registry.
     *
     * @throws IllegalArgumentException if the value does not fit that version
     */
    public byte @Nullable [] decodeIfOfSubject(
            BrokerTopic topic, byte[] value, List<Header> headers) {
        Schemas schemas = running.peekFirst();
        Rule rule = topic.settings().valueRule();
        String subject = rule == null ? topic.name() + "-value" : rule.subject();
        return schemas == null
                ? null
                : schemas.toJson(
                        topic.tenant(), subject, value, last(headers, ValueCheck.SCHEMA_HEADER));
    }

    /**
     * Returns a key or value as JSON, or null if it names no schema.
     *
     * @param subject null for any. Otherwise a schema of another subject counts as none
     * @param header the name of the header that may name the schema
     * @throws IllegalArgumentException if the schema is unknown or does not fit
     * @throws RefusedException if no schema plugin is running
     */
    public byte @Nullable [] decode(
            TenantId tenant,
            @Nullable String subject,
            byte[] bytes,
            List<Header> headers,
            String header) {
        Schemas schemas = running.peekFirst();
        if (schemas == null) {
            throw new RefusedException(
                    Reason.NOT_READY, "the plugin schema-registry is not running");
        }
        return schemas.toJson(tenant, subject, bytes, last(headers, header));
    }

    private static byte @Nullable [] last(List<Header> headers, String name) {
        return headers.reversed().stream()
                .filter(it -> it.name().equals(name))
                .findFirst()
                .map(Header::value)
                .orElse(null);
    }

    /** A node of the previous release would store unchecked values. */
    void requireSupport(TopicConfigs configs) {
        Rule rule = Rule.of(configs);
        if (rule != null && !metadata.featureLevel().includes(FeatureLevel.SAFE_DEFAULTS)) {
            throw VALUE_SCHEMA_SUBJECT.refused(
                    rule.subject(), "none, until all nodes are upgraded");
        }
    }
}
