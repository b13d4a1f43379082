// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import io.mortise.spi.plugin.PluginContext;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;

/**
 * The configuration and services that the broker provides to a connector task. Methods may be
 * called from any thread.
 */
@ProviderType
public interface TaskContext {
    PluginContext plugin();

    /** Returns the connector's name, which is unique within the broker. */
    String connector();

    /**
     * Returns the name under which a sink stores its positions in the other system. It includes an
     * id of the broker, so several brokers can write to one target. It is the plain name for a
     * connector that was created by release 0.4.0 or earlier.
     */
    String qualifiedName();

    /**
     * Returns the name of a {@link SinkRecord#topic} for use in generated ids. It includes the
     * topic's id, which differs between brokers and changes when the topic is created again. It is
     * the plain name for a connector that was created by release 0.4.0 or earlier.
     */
    String qualifiedTopic(String topic);

    /**
     * Returns an id that differs between records that have had the same offset, because the log
     * lost the earlier one. A new branch begins at the end of the log whenever the partition is
     * reopened. A record keeps its id for at least 100 such branches.
     *
     * @return hexadecimal digits; or an empty string for the first branch, and for a sink without
     *     {@link SinkConnector.RecordIdentity#OFFSET_AND_BRANCH}
     */
    String logBranch(SinkTask.SinkPartition partition, long offset);

    /**
     * Returns the connector's topics. For a sink, these are the topics that it currently reads, and
     * {@code topics.regex} may match more later. For a source, these are the topics that it may
     * write to, and an empty list allows all topics.
     */
    List<String> topics();

    /**
     * Returns true if the broker applies transforms to the records. In that case, {@link
     * SinkRecord#origin} may be any name, not only one of the {@link #topics}.
     */
    boolean transformed();

    /**
     * Returns the validated settings, with defaults filled in and references to secrets resolved.
     */
    Settings settings();

    /** Returns the index of this task, starting at 0. */
    int index();

    /** Returns the number of tasks that the connector has. */
    int count();

    /**
     * Returns an epoch that is higher than that of every earlier task of the connector. A task can
     * store it in the external system to fence writes from earlier tasks.
     */
    long epoch();

    /**
     * Returns the cluster's feature level, which decides what formats of positions all nodes read.
     * See {@code Broker.featureLevel()}.
     */
    int featureLevel();

    /**
     * Returns true if the broker stores the records that the task rejects in a dead-letter topic.
     */
    boolean hasDeadLetterTopic();

    /**
     * Opens a journal, whose entries outlive the task. Journals are stored in an internal topic
     * that is deleted with the connector. The first call blocks while that topic is opened.
     *
     * @param name distinguishes the connector's journals; consists of characters from {@code
     *     [a-z0-9-]}
     */
    Journal journal(String name);

    /**
     * Returns the output of a processor's task, which is the same object for the task's lifetime.
     *
     * @throws IllegalStateException if this is not a task of a {@link ProcessorConnector}
     */
    Output output();

    /**
     * Asks the broker to stop all tasks of the connector and start new ones, so that the work can
     * be divided differently.
     */
    void divideAnew();
}
