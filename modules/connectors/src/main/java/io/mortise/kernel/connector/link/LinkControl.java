// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.ConnectorRuntime;
import io.mortise.kernel.connector.ConnectorStatus;
import io.mortise.kernel.connector.LinkState;
import io.mortise.kernel.connector.PluginCall;
import io.mortise.kernel.connector.TaskGroup;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.partition.settings.LinkOwner;
import io.mortise.kernel.position.Positions;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.LinkRemote;
import io.mortise.spi.connector.LinkTask.RemoteTopic;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * An operator's requests to verify, promote, revert and delete links. Thread-safe; methods block.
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

    /** Returns what a forced promotion would give up now. */
    public LinkLoss previewPromotion(ConnectorDefinition link, List<String> wanted) {
        try (LinkHandle handle = open(link)) {
            var promotion =
                    new LinkPromotion(handle, links, runtime.status(link.name()), true, false);
            return TaskGroup.unchecked(() -> promotion.preview(wanted));
        }
    }

    /**
     * Makes one attempt to promote the topics with the given names and prefixes, or all.
     *
     * @param check called before a forced promotion changes anything; throws to refuse it
     */
    public LinkProgress promote(
            ConnectorDefinition link,
            List<String> wanted,
            boolean force,
            boolean reverse,
            Consumer<LinkLoss> check) {
        try (LinkHandle handle = open(link)) {
            var promotion =
                    new LinkPromotion(handle, links, runtime.status(link.name()), force, reverse);
            return TaskGroup.unchecked(() -> promotion.run(wanted, check));
        }
    }

    /** Makes one attempt to return the topics with the given names and prefixes, or all. */
    public LinkProgress revert(ConnectorDefinition link, List<String> wanted, boolean force) {
        try (LinkHandle handle = open(link)) {
            var attempt = new LinkReturn(handle, links, runtime.status(link.name()), wanted, force);
            return TaskGroup.unchecked(attempt::run);
        }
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

    /** Refuses to delete a link while that could lose records. Accepts any other connector. */
    public void requireDispensable(ConnectorDefinition link) {
        String risk = risk(link);
        if (risk != null) {
            throw new RefusedException(
                    Reason.IN_USE,
                    "link '%s' %s. See 'mortise link status %1$s', or use 'mortise link delete %1$s --force'"
                            .formatted(link.name(), risk));
        }
    }

    /** Returns what the deletion of a link would give up; nothing for any other connector. */
    public LinkLoss lossByDeletion(ConnectorDefinition link) {
        String risk = risk(link);
        if (risk == null) {
            return new LinkLoss(Map.of(), List.of());
        }
        Map<String, Long> lags = new TreeMap<>();
        runtime.status(link.name())
                .lag()
                .forEach(it -> lags.merge(it.topic(), it.lag(), Long::sum));
        promoted(link).forEach(it -> lags.put(it.topic(), it.lag()));
        lags.values().removeIf(it -> it == 0);
        return new LinkLoss(lags, List.of("link '%s' %s".formatted(link.name(), risk)));
    }

    private @Nullable String risk(ConnectorDefinition link) {
        boolean owner = ownsTopics(link);
        if (!owner && promotedIfLoaded(link).isEmpty() && !isKnownLink(link)) {
            return null;
        }
        List<PromotedTopic> promoted = promoted(link);
        for (PromotedTopic topic : promoted) {
            if (topic.lag() > 0) {
                return "has not copied all of topic '%s' back".formatted(topic.topic());
            } else if (!topic.state().isWritable()
                    && topics.find(link.tenant(), topic.topic()) != null) {
                return "keeps forgotten producers out of topic '%s', which returns to the source; delete that topic first"
                        .formatted(topic.topic());
            }
        }
        ConnectorStatus status = runtime.status(link.name());
        boolean running = status.state() == ConnectorStatus.State.RUNNING;
        if (running && !status.lastError().isEmpty()) {
            return "reports a problem";
        }
        boolean current =
                running
                        && status.lag().stream()
                                .allMatch(it -> it.lag() == 0 && it.staleSeconds() == null)
                        && links.groups(link.name()).stream()
                                .noneMatch(it -> it.state() == Links.GroupState.WAITING);
        return owner && !current ? "may be behind, and its topics cannot be linked again" : null;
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
