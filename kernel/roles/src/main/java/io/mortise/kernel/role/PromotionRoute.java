// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.role;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.ClusterRoutes;
import io.mortise.kernel.admin.Guard;
import io.mortise.kernel.admin.Loss;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.cluster.StandbyStatus;
import io.mortise.kernel.cluster.member.NodeReport;
import io.mortise.kernel.cluster.member.PeerStatus;
import io.mortise.kernel.cluster.member.StandbyReport;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.security.Operation;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** {@code POST /cluster/promotion}, which a standby answers itself. */
final class PromotionRoute {
    private static final Logger LOG = LoggerFactory.getLogger(PromotionRoute.class);
    private static final Right ALTER = Right.toBroker(Operation.ALTER);

    /** The promotion closes the node's ports, so it begins after the response. */
    private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ClusterNode cluster;
    private final StandbyAssessment assessment;
    private final PluginEnvironment environment;

    PromotionRoute(
            ClusterNode cluster, StandbyAssessment assessment, PluginEnvironment environment) {
        this.cluster = cluster;
        this.assessment = assessment;
        this.environment = environment;
    }

    void addTo(AdminRouter router) {
        router.nodeRoute("POST", ClusterRoutes.PROMOTION_PATH, ALTER, this::promote);
    }

    /** Adds the refusal of the active node. */
    static void addRefusal(AdminRouter router) {
        router.route(
                "POST",
                ClusterRoutes.PROMOTION_PATH,
                ALTER,
                _ -> {
                    throw noStandby();
                });
    }

    private static RefusedException noStandby() {
        return AdminCall.invalid("this node is not a standby. Send the request to the standby");
    }

    private Object promote(AdminCall call) {
        if (!cluster.members().isStandby()) {
            throw noStandby();
        }
        AdminCall.Body body = call.optionalBody(Guard.members("planned", "force"));
        boolean planned = body.flag("planned");
        assessment.refresh();
        StandbyReport report = assessment.report();
        if (report.obstacle() != null) {
            throw new RefusedException(
                    Reason.NOT_READY,
                    "this standby cannot be promoted, because " + report.obstacle());
        }
        MetadataImage image = environment.metadata().image();
        List<String> findings = new ArrayList<>();
        if (planned) {
            requireSwitchable(image);
        } else {
            cluster.switches().requireSilentMembers();
            findings.add(lostTail(report));
            findings.addAll(otherStandbys());
        }
        report.gaps().forEach(it -> findings.add("this node lacks " + it));
        List<String> running =
                image.connectors().values().stream()
                        .filter(it -> !it.paused())
                        .map(ConnectorDefinition::name)
                        .sorted()
                        .toList();
        return consent(body)
                .perform(
                        Map.of("pausedConnectors", running),
                        Loss.sum(findings.stream().map(Loss::finding).toList()),
                        () -> begin(planned));
    }

    /** A request without {@code force} or bounds accepts no loss. */
    private static Guard consent(AdminCall.Body body) {
        Guard given = Guard.of(body);
        return given.isPreview() || given.isForced() || given.isConfirmation()
                ? given
                : new Guard(false, List.of(), false);
    }

    private void requireSwitchable(MetadataImage image) {
        StandbyStatus own = cluster.status().standby(cluster.nodeId());
        if (cluster.status().active() < 0 || own == null || !own.inSync()) {
            throw new RefusedException(
                    Reason.NOT_READY,
                    "a planned switch needs an active node, and a standby that is in sync; see"
                            + " 'mortise cluster status'");
        }
        if (!JournalGroup.present(image).isEmpty()) {
            throw new RefusedException(
                    Reason.IN_USE,
                    "journal groups do not follow a switch. First drain each with 'mortise cluster"
                            + " remove --group N'");
        }
    }

    private static String lostTail(StandbyReport report) {
        return report.completeMillis() == 0
                ? "this node has never caught up, so any recent message or change may be lost"
                : "messages and changes that were acknowledged after %s may be lost"
                        .formatted(Instant.ofEpochMilli(report.completeMillis()));
    }

    private List<String> otherStandbys() {
        List<String> findings = new ArrayList<>();
        for (PeerStatus other : cluster.peersAndStandbys()) {
            StandbyStatus status = cluster.status().standby(other.nodeId());
            if (status == null) {
                continue;
            }
            NodeReport report = other.currentReport();
            String name = "the standby node " + other.nodeId();
            if (report == null) {
                findings.add(name + " does not answer, and may have more or be promoted already");
            } else if (status.obstacle() == null
                    && report.appliedIndex() > cluster.replicator().appliedIndex()) {
                findings.add(
                        name + " has applied more than this node, so promoting it may lose less");
            }
        }
        return findings;
    }

    private void begin(boolean planned) {
        LOG.warn(
                "The promotion of this standby is requested{}",
                planned ? " as a planned switch" : "");
        if (planned) {
            cluster.switches().requestSwitch();
        } else {
            cluster.switches().excludeOtherStandbys();
            environment.scheduler().schedule(cluster.switches()::promote, DELAY_NANOS);
        }
    }
}
