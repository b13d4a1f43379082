// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.node;

import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.BackupRoutes;
import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.kernel.admin.TopicReaders;
import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.held.BrokerHeldMessages;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.partition.OpenTransactions;
import io.mortise.kernel.partition.settings.PartitionOptions;
import io.mortise.kernel.position.Positions;
import io.mortise.kernel.position.Transactions;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.kernel.quota.TenantQuotas;
import io.mortise.kernel.session.SessionRegistry;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.broker.Tracing;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The components of a single node or of a cluster's active node.
 *
 * @param cluster null on a single node
 * @param recovered true once the stored queues and sessions have been replayed
 * @param readers the kinds of readers, to which a service may add
 * @param secretDirectories the folders with the files that settings may refer to
 */
public record ActiveNode(
        NodeCore core,
        String version,
        @Nullable ClusterPeers cluster,
        LogHost logs,
        PartitionOptions partitions,
        BrokerTopics topics,
        DeliveryServices delivery,
        Positions positions,
        Transactions transactions,
        OpenTransactions openTransactions,
        BrokerHeldMessages held,
        QueueRegistry queues,
        SessionRegistry sessions,
        TenantQuotas quotas,
        Tracing tracing,
        BooleanSupplier recovered,
        RunningProtocols protocols,
        AdminRouter admin,
        List<TopicReaders> readers,
        BackupRoutes.Source backups,
        List<Path> secretDirectories) {}
