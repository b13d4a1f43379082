// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.kernel.directory.DataDirectory;
import io.mortise.kernel.node.NodeCore;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.partition.OpenTransactions;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.TopicId;

import java.util.function.Function;

/**
 * The components of a single node or a member, whether or not it serves clients.
 *
 * @param topicNames resolves topic ids for messages
 */
public record NodeComponents(
        BrokerOptions options,
        CurrentConfig config,
        NodeCore core,
        DataDirectory directory,
        RunningProtocols protocols,
        Readiness readiness,
        LogDisks disks,
        LogHost logs,
        BrokerTopics topics,
        Function<TopicId, String> topicNames,
        OpenTransactions openTransactions) {}
