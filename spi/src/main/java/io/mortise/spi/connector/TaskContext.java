// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import io.mortise.spi.plugin.PluginContext;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;

/** What a task is given. Any thread. */
@ProviderType
public interface TaskContext {
    PluginContext plugin();

    /** The connector's name, unique in the broker. */
    String connector();

    /**
     * Returns the name under which a sink stores its positions in the other system. It includes an
     * id of the broker, so several brokers can write to one target. It is the plain name for a
     * connector that was created by release 0.4.0 or earlier.
     */
    default String qualifiedName() {
        return connector();
    }

    /**
     * Returns the name of a {@link SinkRecord#topic} for use in generated ids. It includes the
     * topic's id, which differs between brokers and changes when the topic is created again. It is
     * the plain name for a connector that was created by release 0.4.0 or earlier.
     */
    default String qualifiedTopic(String topic) {
        return topic;
    }

    /**
     * What a sink reads now ({@code topics.regex} may match more later), or what a source may write
     * to, empty for all.
     */
    List<String> topics();

    /**
     * Whether the broker's transforms change the records. Then {@link SinkRecord#origin} may be any
     * name, not only one of {@link #topics}.
     */
    default boolean transformed() {
        return false;
    }

    /** Checked, with defaults filled in and references to secrets resolved. */
    Settings settings();

    /** Of this task, from 0. */
    int index();

    /** How many tasks the connector has. */
    int count();

    /**
     * Greater than that of every earlier task of the connector: where the other system keeps it,
     * what an earlier one still writes can be refused.
     */
    long epoch();

    /**
     * Entries that outlive the task, in an internal topic of the connector's that is deleted with
     * it. Blocks when it is opened first.
     *
     * @param name of [a-z0-9-], one of several
     */
    Journal journal(String name);

    /** Has all tasks of the connector end and new ones begin: their work is divided otherwise. */
    void divideAnew();
}
