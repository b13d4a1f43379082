// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.ConnectorRuntime;
import io.mortise.kernel.connector.ConnectorStatus;
import io.mortise.kernel.connector.LinkState;
import io.mortise.kernel.connector.PluginCall;
import io.mortise.kernel.connector.TaskGroup;
import io.mortise.kernel.connector.link.LinkFinding.Kind;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.partition.settings.LinkOwner;
import io.mortise.kernel.position.Positions;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.LinkRemote;
import io.mortise.spi.connector.LinkTask.RemoteTopic;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * An operator's requests to check, verify, promote, revert and delete links. Thread-safe; methods
 * block.
 */
public final class LinkControl implements LinkState, AutoCloseable {
    private static final int MAX_VERIFICATIONS = 2;

    /** A source that takes longer to answer is assumed to be another cluster. */
    private static final long PROBE_SECONDS = 3;

    private final ConnectorRuntime runtime;
    private final BrokerTopics topics;
    private final Positions positions;
    private final Links links;

    /** The last verification of each link. Guarded by this. */
    private final Map<String, LinkVerification> verifications = new HashMap<>();

    /**
     * A topic that a link no longer copies from its source.
     *
     * @param lag the number of offsets that remain to be copied back
     */
    public record PromotedTopic(String topic, PromotionState state, long lag) {}

    public LinkControl(
            ConnectorRuntime runtime, BrokerTopics topics, Positions positions, Links links) {
        this.runtime = runtime;
        this.topics = topics;
        this.positions = positions;
        this.links = links;
    }

    public Links links() {
        return links;
    }

    private LinkHandle open(ConnectorDefinition link) {
        return new LinkHandle(runtime.group(link, () -> {}), runtime.host().running());
    }

    @Override
    public Map<String, String> positions(ConnectorDefinition link) {
        Map<String, String> ends = new TreeMap<>();
        for (Topic topic : topics.all(link.tenant())) {
            if (link.name().equals(LinkOwner.of(topic))) {
                for (int i = 0; i < topic.partitionCount(); i++) {
                    ends.put(
                            LinkCheckpoint.key(topic.name(), i),
                            Long.toString(LinkTopics.partition(topic, i).highWatermark()));
                }
            }
        }
        return ends;
    }

    /** Starts a verification, which replaces the link's previous one. */
    public LinkVerification.Report verify(ConnectorDefinition link, List<String> wanted) {
        LinkHandle handle = open(link);
        synchronized (this) {
            forget(link.name());
            if (verifications.values().stream().filter(LinkVerification::isRunning).count()
                    >= MAX_VERIFICATIONS) {
                handle.close();
                throw new RefusedException(
                        Reason.BUSY, MAX_VERIFICATIONS + " other links are being verified");
            }
            LinkVerification started = LinkVerification.start(handle, wanted);
            verifications.put(link.name(), started);
            return started.report();
        }
    }

    /** Returns the report of a link's last verification. */
    public synchronized LinkVerification.Report verification(String link) {
        LinkVerification last = verifications.get(link);
        if (last == null) {
            throw new RefusedException(
                    Reason.UNKNOWN_RESOURCE,
                    "link '%s' has not been verified since this node became active"
                            .formatted(link));
        }
        return last.report();
    }

    @Override
    public synchronized void forget(String link) {
        LinkVerification last = verifications.remove(link);
        if (last != null) {
            last.cancel();
        }
    }

    @Override
    public synchronized void close() {
        verifications.values().forEach(LinkVerification::cancel);
    }

    /**
     * Returns all that a command on the given topics and prefixes, or on all, would leave behind.
     */
    public List<LinkFinding> check(ConnectorDefinition link, List<String> wanted) {
        try (LinkHandle handle = open(link)) {
            return TaskGroup.unchecked(() -> check(handle, wanted));
        }
    }

    private List<LinkFinding> check(LinkHandle link, List<String> wanted)
            throws InterruptedException {
        ConnectorDefinition definition = link.group().definition();
        ConnectorStatus status = runtime.status(link.name());
        Set<String> known = link.topicNames();
        Predicate<String> selected =
                wanted.isEmpty() ? _ -> true : link.selection(wanted, known, "linked or promoted");
        var findings = new LinkFindings();
        var check = new LinkCheck(link, links, status, selected, findings);
        check.checkCopy(false);
        addEndFindings(definition, status, findings);
        Set<String> reversible = new TreeSet<>(check.linked().keySet());
        promoted(definition).stream()
                .filter(it -> it.state() != PromotionState.REVERTED && selected.test(it.topic()))
                .forEach(it -> reversible.add(it.topic()));
        check.checkWayBack(reversible, false);
        try {
            if (!known.isEmpty() && check.hasSource()) {
                new LinkReturn(link, links, status, wanted, findings).check();
            }
        } catch (RefusedException e) {
            findings.ofLink(Kind.CANNOT_RETURN, e.refusal().message());
        }
        return findings.all();
    }

    /** Copies the offsets of a link's groups, and refuses unless the named ones could move now. */
    public void sync(ConnectorDefinition link, List<String> groups) {
        ConnectorStatus status = runtime.status(link.name());
        links.sync(link.name(), status.tasks().size());
        if (groups.isEmpty()) {
            return;
        }
        var findings = new LinkFindings();
        try (LinkHandle handle = open(link)) {
            var check =
                    new LinkCheck(handle, links, runtime.status(link.name()), _ -> true, findings);
            TaskGroup.unchecked(
                    () -> {
                        check.checkGroups(new TreeSet<>(groups));
                        return true;
                    });
        }
        if (!findings.all().isEmpty()) {
            throw new RefusedException(Reason.IN_USE, LinkConsent.describe(findings.all()));
        }
    }

    /** Returns the findings that a promotion would have to accept now. */
    public List<LinkFinding> previewPromotion(
            ConnectorDefinition link, List<String> wanted, boolean reverse, boolean force) {
        try (LinkHandle handle = open(link)) {
            var promotion =
                    new LinkPromotion(handle, links, runtime.status(link.name()), wanted, reverse);
            return TaskGroup.unchecked(() -> promotion.preview(force));
        }
    }

    /** Makes one attempt to promote the topics with the given names and prefixes, or all. */
    public LinkProgress promote(
            ConnectorDefinition link, List<String> wanted, boolean reverse, LinkConsent consent) {
        try (LinkHandle handle = open(link)) {
            var promotion =
                    new LinkPromotion(handle, links, runtime.status(link.name()), wanted, reverse);
            return TaskGroup.unchecked(() -> promotion.run(consent));
        }
    }

    /** Returns the findings that a return would have to accept now. */
    public List<LinkFinding> previewReturn(ConnectorDefinition link, List<String> wanted) {
        try (LinkHandle handle = open(link)) {
            return TaskGroup.unchecked(newReturn(handle, wanted)::preview);
        }
    }

    /** Makes one attempt to return the topics with the given names and prefixes, or all. */
    public LinkProgress revert(ConnectorDefinition link, List<String> wanted, LinkConsent consent) {
        try (LinkHandle handle = open(link)) {
            return TaskGroup.unchecked(() -> newReturn(handle, wanted).run(consent));
        }
    }

    private LinkReturn newReturn(LinkHandle link, List<String> wanted) {
        return new LinkReturn(link, links, runtime.status(link.name()), wanted, new LinkFindings());
    }

    /**
     * Returns a link's promoted topics, sorted by name; none for another connector.
     *
     * @throws RefusedException if the positions or partitions are still loading
     */
    public List<PromotedTopic> promoted(ConnectorDefinition link) {
        Map<String, String> stored =
                positions.read(
                        link.tenant(),
                        link.name(),
                        it ->
                                it.startsWith(Promotion.KEY_PREFIX)
                                        || it.startsWith(PromotedPosition.KEY_PREFIX));
        List<PromotedTopic> promoted = new ArrayList<>();
        for (Promotion mark : Promotion.all(stored).values()) {
            Topic local = mark.local(topics, link);
            long lag =
                    local != null && mark.state().copiesBack()
                            ? PromotedPosition.lag(stored, local)
                            : 0;
            promoted.add(new PromotedTopic(mark.topic(), mark.state(), lag));
        }
        return promoted;
    }

    /** Like {@link #promoted}, but empty while loading, which must not hold up other connectors. */
    public List<PromotedTopic> promotedIfLoaded(ConnectorDefinition link) {
        try {
            return promoted(link);
        } catch (RefusedException e) {
            return List.of();
        }
    }

    /** Returns the names of the topics that a link owns or has promoted. */
    public Set<String> topicNames(ConnectorDefinition link) {
        Set<String> names = new TreeSet<>();
        promoted(link).forEach(it -> names.add(it.topic()));
        topics.all(link.tenant()).stream()
                .filter(it -> link.name().equals(LinkOwner.of(it)))
                .forEach(it -> names.add(it.name()));
        return names;
    }

    /** Returns true if a connector is a link with topics, whether they are promoted or not. */
    @Override
    public boolean hasTopics(ConnectorDefinition link) {
        return ownsTopics(link)
                || !(isKnownLink(link) ? promoted(link) : promotedIfLoaded(link)).isEmpty();
    }

    private boolean ownsTopics(ConnectorDefinition link) {
        return topics.all(link.tenant()).stream()
                .anyMatch(it -> link.name().equals(LinkOwner.of(it)));
    }

    /** Returns the topics that a link still copies from its source. */
    public List<Topic> linkedTopics(ConnectorDefinition link) {
        List<Topic> linked = new ArrayList<>(topics.all(link.tenant()));
        linked.removeIf(it -> !link.name().equals(LinkOwner.of(it)));
        if (!linked.isEmpty()) {
            Set<String> promoted = new TreeSet<>();
            promoted(link).forEach(it -> promoted.add(it.topic()));
            linked.removeIf(it -> promoted.contains(it.name()));
        }
        return linked;
    }

    /**
     * Returns the findings that the deletion of a link would have to accept now; none for another
     * connector. The source is asked only if topics are still linked.
     *
     * @param quick true to wait neither for producers to show nor long for the source
     */
    public List<LinkFinding> previewDeletion(ConnectorDefinition link, boolean quick) {
        if (!ownsTopics(link) && promotedIfLoaded(link).isEmpty() && !isKnownLink(link)) {
            return List.of();
        }
        ConnectorStatus status = runtime.status(link.name());
        var findings = new LinkFindings();
        addEndFindings(link, status, findings);
        if (!linkedTopics(link).isEmpty()) {
            try (LinkHandle handle = open(link)) {
                var check = new LinkCheck(handle, links, status, _ -> true, findings);
                TaskGroup.unchecked(
                        () -> {
                            check.checkCopy(quick);
                            return true;
                        });
            } catch (RefusedException e) { // For example, the plugin is not running.
                findings.ofLink(
                        Kind.SOURCE_UNKNOWN,
                        LinkCheck.describeUnknownSource(link.name(), e.refusal().message()));
            }
        }
        return findings.stopping(LinkAction.DELETE);
    }

    /** Adds what only the end of a link gives up. Needs neither the plugin nor the source. */
    private void addEndFindings(
            ConnectorDefinition link, ConnectorStatus status, LinkFindings findings) {
        for (PromotedTopic it : promoted(link)) {
            if (it.lag() > 0) {
                findings.ofTopic(
                        Kind.NOT_COPIED_BACK,
                        it.topic(),
                        "link '%s' has not copied all of topic '%s' back: %d offsets remain"
                                .formatted(link.name(), it.topic(), it.lag()),
                        it.lag());
            }
            if (!it.state().isWritable() && topics.find(link.tenant(), it.topic()) != null) {
                findings.ofTopic(
                        Kind.RETURNED_TOPIC,
                        it.topic(),
                        "link '%s' keeps forgotten producers out of topic '%s', which returns to the source"
                                .formatted(link.name(), it.topic()),
                        0);
            }
        }
        if (status.state() == ConnectorStatus.State.RUNNING && !status.lastError().isEmpty()) {
            findings.ofLink(
                    Kind.LINK_PROBLEM,
                    "link '%s' reports a problem (%s)".formatted(link.name(), status.lastError()));
        }
    }

    /** A plugin that fails must not keep its other connectors from being deleted. */
    private boolean isKnownLink(ConnectorDefinition connector) {
        try {
            return runtime.catalog().isLink(connector);
        } catch (RefusedException e) {
            return false;
        }
    }

    /**
     * Refuses a new link whose source has the very topics of this cluster. The running link checks
     * each topic too, so a source that does not answer is accepted.
     */
    @Override
    public void requireOtherCluster(ConnectorDefinition link) {
        List<RemoteTopic> remotes;
        try (LinkHandle handle = open(link)) {
            LinkRemote remote = PluginCall.call(handle.group(), handle::remote);
            remotes =
                    PluginCall.call(
                            handle.group(),
                            PROBE_SECONDS,
                            () -> remote.topics(it -> topics.find(link.tenant(), it) != null));
        } catch (RefusedException e) {
            return;
        }
        for (RemoteTopic remote : remotes) {
            Topic local = topics.find(link.tenant(), remote.name());
            if (local != null && local.id().uuid().equals(remote.id())) {
                throw new RefusedException(
                        Reason.INVALID_CONFIG,
                        "the source is this cluster, or a restored backup of it: its topic '%s' has the same id"
                                .formatted(local.name()));
            }
        }
    }
}
