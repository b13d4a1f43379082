// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.ConnectorStatus;
import io.mortise.kernel.connector.ConnectorStatus.State;
import io.mortise.kernel.connector.link.LinkFinding.Kind;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.LinkTask.RemoteTopic;
import io.mortise.spi.connector.RemoteRegistry;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Compares a link with its source, to find what a move of its topics or groups would leave behind.
 * A source that cannot be read is a finding too. Blocks, and is not thread-safe.
 */
final class LinkCheck {
    /** The time for which the source must not grow. */
    private static final long QUIET_MILLIS = 2_000;

    private static final long PROBE_SECONDS = 10;

    /** A forced promotion only reports its findings, and may be an emergency. */
    private static final long QUICK_PROBE_SECONDS = 3;

    private final LinkHandle link;
    private final Links links;
    private final ConnectorStatus status;
    private final LinkFindings findings;

    /** The selected topics that are not promoted, by name. */
    private final Map<String, Topic> linked;

    /** Accepts the names of the selected topics that are not promoted, copied or not. */
    private final Predicate<String> unpromoted;

    /** The source's topics as last seen. Empty if the source cannot be read. */
    private Map<String, RemoteTopic> source = Map.of();

    private boolean probed;

    /** Why the source cannot be read, or null. */
    private @Nullable String failure;

    /** A step that asks the source. */
    private interface Step {
        void run() throws InterruptedException;
    }

    LinkCheck(
            LinkHandle link,
            Links links,
            ConnectorStatus status,
            Predicate<String> selected,
            LinkFindings findings) {
        this.link = link;
        this.links = links;
        this.status = status;
        this.findings = findings;
        Set<String> promoted = Promotion.all(link.stored()).keySet();
        this.unpromoted = selected.and(it -> !promoted.contains(it));
        this.linked = link.linkedTopics();
        linked.keySet().removeIf(selected.negate());
    }

    Map<String, Topic> linked() {
        return linked;
    }

    Map<String, RemoteTopic> source() {
        return source;
    }

    /** Returns true unless a request to the source has failed. */
    boolean hasSource() {
        return failure == null;
    }

    /**
     * Checks the linked topics and their groups. The source is described before and after the
     * groups are compared, so their offsets are final if it has not grown.
     *
     * @param quick true to wait neither for producers to show nor long for the source
     */
    void checkCopy(boolean quick) throws InterruptedException {
        var topics = new TopicFindings(link, linked, findings);
        var groups = new GroupFindings(link, links, linked, findings);
        boolean copies = status.state() != State.PAUSED && status.state() != State.FAILED;
        if (!copies && !linked.isEmpty()) {
            findings.ofLink(
                    Kind.LINK_STOPPED,
                    "link '%s' is %s, so it may be behind, and cannot copy the rest"
                            .formatted(link.name(), status.state()));
        }
        withSource(
                quick,
                () -> {
                    topics.addUnreadable(link.ask(it -> it.unreadableTopics(unpromoted)));
                    Map<String, RemoteTopic> before = link.describe(unpromoted);
                    if (!linked.isEmpty()) {
                        TimeUnit.MILLISECONDS.sleep(quick ? 0 : QUIET_MILLIS);
                        if (copies) {
                            syncGroups();
                        }
                        groups.compareAll();
                    }
                    source = link.describe(unpromoted);
                    topics.compare(before, source);
                });
        if (!hasSource()) {
            TopicFindings.addLastKnownLags(status, linked.values(), findings);
        }
        topics.addMissed();
        groups.addUnread();
        if (copies && !quick && !linked.isEmpty()) {
            syncSchemas();
        }
    }

    /** Copies the schemas that no record has named yet, which applications may still look up. */
    private void syncSchemas() {
        RemoteRegistry registry = link.schemaRegistry();
        if (registry == null) {
            return;
        }
        try (var copy =
                links.openSchemas(links.schemaImporter(), link.group().definition(), registry)) {
            copy.copyAll(false);
            List<String> problems = copy.problems();
            // Each is counted, so that a confirmation does not cover a later one.
            for (int i = 0; i < problems.size(); i++) {
                findings.ofPartition(Kind.SCHEMAS_NOT_COPIED, "", i, problems.get(i), 0);
            }
        } catch (RefusedException e) {
            findings.ofLink(Kind.SCHEMAS_NOT_COPIED, e.refusal().message());
        }
    }

    private void syncGroups() {
        try {
            links.sync(link.name(), Math.max(1, status.tasks().size()));
        } catch (RefusedException e) {
            findings.ofLink(Kind.GROUP_WAITING, e.refusal().message());
        }
    }

    /** Checks that the named groups would continue here where they have stopped in the source. */
    void checkGroups(Set<String> names) throws InterruptedException {
        withSource(false, () -> new GroupFindings(link, links, linked, findings).compare(names));
    }

    /** Checks the rights that copying topics back, and returning the link's groups, would need. */
    void checkWayBack(Set<String> topics, boolean quick) throws InterruptedException {
        Set<String> groups =
                links.groups(link.name()).stream()
                        .map(Links.GroupStatus::name)
                        .collect(Collectors.toSet());
        withSource(quick, () -> addMissingRights(link, topics, groups, findings));
    }

    static void addMissingRights(
            LinkHandle link, Set<String> topics, Set<String> groups, LinkFindings findings) {
        for (var right : link.ask(it -> it.missingRights(topics, groups))) {
            findings.ofGroup(Kind.MISSING_RIGHTS, right.group(), right.topic(), right.message());
        }
    }

    /** Runs a step unless the source has failed, which becomes a finding. */
    private void withSource(boolean quick, Step step) throws InterruptedException {
        if (failure == null && status.state() == State.RETRYING) {
            failure = status.lastError();
        }
        try {
            if (failure == null && !probed) {
                link.probe(quick ? QUICK_PROBE_SECONDS : PROBE_SECONDS);
                probed = true;
            }
            if (failure == null) {
                step.run();
            }
        } catch (RefusedException e) {
            failure = e.refusal().message();
        }
        if (failure != null) {
            findings.ofLink(
                    linked.isEmpty() ? Kind.CANNOT_RETURN : Kind.SOURCE_UNKNOWN,
                    describeUnknownSource(link.name(), failure));
        }
    }

    static String describeUnknownSource(String link, String cause) {
        return "link '%s' cannot be compared with its source, so it may be behind (%s)"
                .formatted(link, cause);
    }
}
