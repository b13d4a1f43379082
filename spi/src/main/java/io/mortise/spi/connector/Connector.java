// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;

/**
 * Transfers records to an external system ({@link SinkConnector}), from one ({@link
 * SourceConnector}), or between topics ({@link ProcessorConnector}). Methods may be called from any
 * thread, with the plugin's class loader as the context class loader.
 */
@ConsumerType
public interface Connector {
    /**
     * Returns the name by which a connector definition selects this connector as its {@code type}.
     * It must be unique within the plugin.
     */
    String name();

    /** Returns a one-sentence description for users who are choosing a connector. */
    String description();

    /**
     * Returns the connector's settings, in the order in which a form shows them. The list omits the
     * settings common to all connectors, which the broker handles. If the connector implements a
     * common setting itself, such as {@code transforms}, it lists that setting here and the broker
     * does not apply it.
     */
    List<Setting> settings();

    /**
     * Checks the settings for invalid combinations. The broker has already validated each setting
     * against its {@link Setting}. Must not contact the external system.
     */
    default List<SettingFault> validate(Settings settings) {
        return List.of();
    }

    /**
     * Connects to the external system and checks that a task could run there, without changing
     * anything. This method may block, and is interrupted if it takes too long.
     *
     * @throws Exception if a task could not run. The message gives the reason in terms that a user
     *     understands
     */
    void test(TaskContext context) throws Exception;

    /**
     * Returns the delivery guarantee that holds even if tasks, the broker or the external system
     * crash at any time.
     */
    Guarantee guarantee(Settings settings);

    /**
     * Returns where the tasks can run.
     *
     * @since 1.1
     */
    default TaskPlacement placement(Settings settings) {
        return TaskPlacement.ONE_NODE;
    }

    /**
     * Checks that this node has the drivers that a task needs, before a cluster gives it one. Must
     * not contact the external system.
     *
     * @throws Exception if one is missing. The message says how to install it
     * @since 1.1
     */
    default void requireLibraries(Settings settings) throws Exception {}
}
