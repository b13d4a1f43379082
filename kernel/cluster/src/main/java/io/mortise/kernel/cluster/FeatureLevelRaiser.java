// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import io.mortise.kernel.cluster.member.NodeReport;
import io.mortise.kernel.cluster.member.PeerStatus;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.spi.runtime.Clock;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Raises the cluster's feature level when all members support a higher one. Thread-safe. */
final class FeatureLevelRaiser {
    private static final Logger LOG = LoggerFactory.getLogger(FeatureLevelRaiser.class);

    private final Metadata metadata;
    private final Clock clock;
    private final BrokerNodeLevel brokerNodes = new BrokerNodeLevel();
    private CompletableFuture<?> raising = CompletableFuture.completedFuture(null);

    FeatureLevelRaiser(Metadata metadata, Clock clock) {
        this.clock = clock;
        this.metadata = metadata;
    }

    /**
     * Proposes the level that this node and all others support, but at least the minimum. Only the
     * active node calls this.
     *
     * @return a stage that completes when the level is in effect
     */
    synchronized CompletionStage<?> raise(List<PeerStatus> others) {
        FeatureLevel supported = supportedBy(others);
        if (!metadata.featureLevel().includes(FeatureLevel.LATEST)) {
            FeatureLevel limit =
                    brokerNodes.supported(BrokerLeases.stored(metadata.image()), clock.nanoTime());
            int lowest =
                    JournalGroup.present(metadata.image()).stream()
                            .mapToInt(JournalGroup::maxFeatureLevel)
                            .reduce(Math.min(limit.number(), supported.number()), Math::min);
            supported = FeatureLevel.of(Math.max(lowest, FeatureLevel.MINIMUM.number()));
        }
        if (raising.isDone() && !metadata.featureLevel().includes(supported)) {
            raising =
                    metadata.raiseFeatureLevel(supported)
                            .thenAccept(
                                    it -> LOG.info("The cluster has feature level {}", it.number()))
                            .toCompletableFuture();
        }
        return raising;
    }

    /** An unreachable node may return with an earlier release than it last reported. */
    static FeatureLevel supportedBy(List<PeerStatus> others) {
        int level = FeatureLevel.LATEST.number();
        for (PeerStatus peer : others) {
            NodeReport report = peer.report();
            level =
                    Math.min(
                            level,
                            peer.reachable() && report != null
                                    ? report.maxFeatureLevel()
                                    : FeatureLevel.MINIMUM.number());
        }
        return FeatureLevel.of(level);
    }
}
