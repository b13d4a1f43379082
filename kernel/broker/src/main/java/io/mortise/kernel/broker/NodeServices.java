// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.broker;

import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.directory.DataDirectory;
import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.partition.OpenTransactions;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.runtime.BrokerMemory;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.TopicId;

import org.jspecify.annotations.Nullable;

import java.util.function.Function;

/**
 * The components that run on every node, whether or not it serves clients.
 *
 * @param topicNames resolves topic ids for messages
 * @param cluster this node's membership, or null on a single node
 */
record NodeServices(
        BrokerOptions options,
        CurrentConfig config,
        PluginEnvironment environment,
        DiskFileLayer files,
        DataDirectory directory,
        BrokerMemory memory,
        Listeners listeners,
        PluginHost plugins,
        RunningProtocols protocols,
        Readiness readiness,
        LogDisks disks,
        LogHost logs,
        RemoteStorage remote,
        BrokerTopics topics,
        Function<TopicId, String> topicNames,
        OpenTransactions openTransactions,
        @Nullable ClusterNode cluster) {}
