// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.node;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.mirror.Mirrors;
import io.mortise.kernel.session.BorrowedSessions;
import io.mortise.kernel.topic.BrokerTopics;

import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The components of a broker node.
 *
 * @param secretDirectories the folders with the files that settings may refer to
 * @param runsConnectors true if the node has the role {@code connectors}
 * @param serving true from the start of the node's plugins until it begins to stop
 */
public record BrokerNode(
        NodeCore core,
        BrokerTopics topics,
        DeliveryServices delivery,
        Mirrors mirrors,
        BorrowedSessions sessions,
        List<Path> secretDirectories,
        boolean runsConnectors,
        BooleanSupplier serving) {}
