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
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * The topics. Look-ups read this node's image of the metadata, without lock or wait; changes
 * complete when committed and applied here, or fail with a {@link io.mortise.spi.RefusedException}.
 * Stages complete on the metadata thread: go on with {@code thenAcceptAsync(..., loop)}.
 */
@ProviderType
public interface Topics {
    /** The topic of that name, internal ones too, or null. */
    @Nullable Topic find(TenantId tenant, String name);

    /** The topic of that id, or null. */
    @Nullable Topic find(TopicId id);

    /** All topics of a tenant, internal ones too. */
    Collection<Topic> all(TenantId tenant);

    /** Creates a topic as an explicit request does. */
    CompletionStage<Topic> create(TopicSpec spec);

    /** Checks everything that {@link #create} would check, and creates nothing. */
    CompletionStage<Void> validate(TopicSpec spec);

    /**
     * Creates a topic because someone used it, with the configuration of {@code topics.defaults},
     * within the tenant's bound on auto-created topics (QUOTA_EXCEEDED past it); concurrent calls
     * for one name share one creation.
     */
    CompletionStage<Topic> createAutomatically(TenantId tenant, String name);

    /** As {@link #createAutomatically(TenantId, String)}; see {@link TopicSpec#exactName}. */
    default CompletionStage<Topic> createAutomatically(
            TenantId tenant, String name, boolean exactName) {
        return createAutomatically(tenant, name); // for a broker that compares all names exactly
    }

    /** Deletes a topic and its logs, even if queues or sessions lose messages. */
    CompletionStage<Void> delete(TopicId id);

    /**
     * Deletes a topic unless queues or persistent sessions have messages pending in it; then it
     * fails as {@code IN_USE}, naming some of them. Consumer groups do not prevent the deletion.
     * Use this for the requests of clients.
     */
    default CompletionStage<Void> deleteIfUnneeded(TopicId id) {
        return delete(id); // for a broker without queues and sessions
    }

    /** Raises the number of partitions to {@code total}. */
    CompletionStage<Void> addPartitions(TopicId id, int total);

    /** Sets (or with a null value resets) configs; all or nothing. */
    CompletionStage<Void> alterConfig(TopicId id, Map<String, @Nullable String> changes);

    /** Checks everything that {@link #alterConfig} would check, and changes nothing. */
    CompletionStage<Void> validateConfig(TopicId id, Map<String, @Nullable String> changes);

    /** Partitions of a topic that is created without a number of its own. */
    int defaultPartitions();

    /** Every config a topic may have. */
    List<ConfigKey> configKeys();

    /**
     * Hears of every change after it was applied; first, on registration, of every topic that there
     * is.
     */
    Registration onChange(Executor executor, TopicListener listener);

    /**
     * What a new topic is to be.
     *
     * @param partitions -1 for the default
     * @param internal invisible to filters, publishing by clients refused
     * @param exactName whether the name may differ from another topic's only in {@code .} and
     *     {@code _}, which Kafka's rules forbid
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

        /** With a name that follows Kafka's rules. */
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
     * A topic config.
     *
     * @param type one of {@code string}, {@code int}, {@code long}, {@code boolean}, {@code
     *     double}, {@code list} (comma between values)
     */
    record ConfigKey(String name, String type, String defaultValue, String doc) {}

    /** Hears of changes, on the executor it was registered with. */
    interface TopicListener {
        /** Created, or its partitions or configs changed. */
        void changed(Topic topic);

        void deleted(Topic topic);
    }
}
