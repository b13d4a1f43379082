// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Finds, creates, changes and deletes topics.
 *
 * <p>Lookups read this node's image of the metadata without locking or blocking. A change completes
 * when it is committed and applied on this node, or fails with a {@link
 * io.mortise.spi.RefusedException}. Stages complete on the metadata thread, so continue with {@code
 * thenAcceptAsync(..., loop)}. The caller must authorize each request of a client.
 */
@ProviderType
public interface Topics {
    /** Returns the topic with the given name, which may be internal, or null if there is none. */
    @Nullable Topic find(TenantId tenant, String name);

    /** Returns the topic with the given id, or null if there is none. */
    @Nullable Topic find(TopicId id);

    /** Returns all topics of a tenant, including the internal ones. */
    Collection<Topic> all(TenantId tenant);

    /** Creates a topic that was requested explicitly. */
    CompletionStage<Topic> create(TopicSpec spec);

    /**
     * Like {@link #create}, for a topic that takes messages which the broker has already accepted,
     * such as dead letters. It may use a limited reserve beyond the tenant's quota of partitions.
     */
    CompletionStage<Topic> createFromReserve(TopicSpec spec);

    /** Performs all checks of {@link #create} without creating the topic. */
    CompletionStage<Void> validate(TopicSpec spec);

    /**
     * Creates a topic on its first use, with the configuration in {@code topics.defaults}. The call
     * is refused with {@code QUOTA_EXCEEDED} if the tenant has reached its limit of automatically
     * created topics. Concurrent calls for the same name share one creation.
     */
    CompletionStage<Topic> createAutomatically(TenantId tenant, String name);

    /**
     * Creates a topic like {@link #createAutomatically(TenantId, String)}, with a choice of how its
     * name is compared. See {@link TopicSpec#exactName}.
     */
    CompletionStage<Topic> createAutomatically(TenantId tenant, String name, boolean exactName);

    /**
     * Creates a topic like {@link #createAutomatically(TenantId, String)}, from a specification. A
     * protocol that needs particular settings for a topic of that name overrides it.
     *
     * @since 1.2
     */
    CompletionStage<Topic> createAutomatically(TopicSpec spec);

    /** Deletes a topic and its logs, even if queues or sessions lose messages. */
    CompletionStage<Void> delete(TopicId id);

    /**
     * Deletes a topic unless queues or persistent sessions have messages pending in it. In that
     * case the stage fails with {@code IN_USE}, and the message names some of them. Consumer groups
     * do not prevent the deletion. Use this method for client requests.
     */
    CompletionStage<Void> deleteIfUnneeded(TopicId id);

    /** Increases the number of partitions to {@code total}. */
    CompletionStage<Void> addPartitions(TopicId id, int total);

    /** Changes configs atomically. A null value resets a config to its default. */
    CompletionStage<Void> alterConfig(TopicId id, Map<String, @Nullable String> changes);

    /** Performs all checks of {@link #alterConfig} without changing the topic. */
    CompletionStage<Void> validateConfig(TopicId id, Map<String, @Nullable String> changes);

    /** Returns the number of partitions that a new topic gets unless it specifies one. */
    int defaultPartitions();

    /**
     * Returns the value of {@code topics.defaults.partitions}, or an empty value if it is not set.
     * A protocol whose clients rely on another default may then use that one.
     *
     * @since 1.2
     */
    OptionalInt configuredPartitions();

    /** Returns the definitions of all topic configs. */
    List<ConfigKey> configKeys();

    /**
     * Registers a listener that is notified of every change after it has been applied. On
     * registration, the listener is first notified of every existing topic.
     */
    Registration onChange(Executor executor, TopicListener listener);

    /**
     * The specification of a new topic.
     *
     * @param partitions the number of partitions, or -1 for the default
     * @param internal true for a topic that filters do not match and to which clients cannot
     *     publish
     * @param exactName true to allow a name that differs from another topic's only in {@code .} and
     *     {@code _}, which Kafka's naming rules forbid
     */
    record TopicSpec(
            TenantId tenant,
            String name,
            int partitions,
            Map<String, String> configs,
            boolean internal,
            boolean exactName) {
        public TopicSpec {
            configs = Map.copyOf(configs);
        }

        /** Creates a specification whose name must follow Kafka's naming rules. */
        public TopicSpec(
                TenantId tenant,
                String name,
                int partitions,
                Map<String, String> configs,
                boolean internal) {
            this(tenant, name, partitions, configs, internal, false);
        }
    }

    /**
     * The definition of a topic config.
     *
     * @param type one of {@code string}, {@code int}, {@code long}, {@code boolean}, {@code double}
     *     and {@code list} (comma-separated values)
     */
    record ConfigKey(String name, String type, String defaultValue, String doc) {}

    /** A listener for topic changes. It is called on the executor with which it was registered. */
    interface TopicListener {
        /** Called when a topic was created, or when its partitions or configs changed. */
        void changed(Topic topic);

        void deleted(Topic topic);
    }
}
