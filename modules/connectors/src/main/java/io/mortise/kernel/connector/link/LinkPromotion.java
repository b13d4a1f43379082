// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.ConnectorStatus;
import io.mortise.kernel.connector.TaskGroup;
import io.mortise.kernel.connector.link.LinkFinding.Kind;
import io.mortise.kernel.connector.link.LinkProgress.TopicResult;
import io.mortise.kernel.partition.LinkedPartition;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.LinkTask.Range;
import io.mortise.spi.connector.LinkTask.RemoteTopic;
import io.mortise.spi.protocol.ConsumerGroupImports;
import io.mortise.spi.protocol.ConsumerGroupImports.ExportedGroup;
import io.mortise.spi.protocol.ConsumerGroupImports.ExportedOffset;
import io.mortise.spi.protocol.ConsumerGroupImports.Import;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** One attempt to promote topics of a link. Blocks. */
final class LinkPromotion {
    private static final long POLL_MILLIS = 20;
    private static final int MAX_POLLS = 250;

    private final LinkHandle link;
    private final Links links;
    private final ConnectorStatus status;
    private final boolean reverse;
    private final Predicate<String> selected;
    private final LinkFindings findings = new LinkFindings();
    private final LinkCheck check;
    private final List<String> notes = new ArrayList<>();
    private final List<TopicResult> results = new ArrayList<>();

    /** True if the request has accepted that the copy may be incomplete. */
    private boolean asItIs;

    /** Selects the topics with the given names and prefixes, or all if there are none. */
    LinkPromotion(
            LinkHandle link,
            Links links,
            ConnectorStatus status,
            List<String> wanted,
            boolean reverse) {
        this.link = link;
        this.links = links;
        this.status = status;
        this.reverse = reverse;
        this.selected = link.selection(wanted, link.topicNames(), "linked");
        this.check = new LinkCheck(link, links, status, selected, findings);
    }

    /** Returns the findings that {@link #run} would have to accept now. */
    List<LinkFinding> preview(boolean force) throws InterruptedException {
        return toAccept(check(false), force);
    }

    private List<LinkFinding> check(boolean quick) throws InterruptedException {
        if (!check.linked().isEmpty()) {
            check.checkCopy(quick);
        }
        Set<String> reversed = new HashSet<>(check.linked().keySet());
        Promotion.all(link.stored()).values().stream()
                .filter(it -> it.state() == PromotionState.PROMOTED && selected.test(it.topic()))
                .forEach(it -> reversed.add(it.topic()));
        if (reverse && !reversed.isEmpty()) {
            check.checkWayBack(reversed, quick);
        }
        // The check has looked only for what stops this promotion, and for notes.
        return findings.all().stream().filter(it -> !it.kind().stops().isEmpty()).toList();
    }

    /** Without force, a promotion waits for some findings instead. */
    private static List<LinkFinding> toAccept(List<LinkFinding> found, boolean force) {
        return found.stream().filter(it -> force || !it.kind().isAwaited()).toList();
    }

    LinkProgress run(LinkConsent consent) throws InterruptedException {
        List<LinkFinding> found = check(consent.isForced() && !consent.isConfirmation());
        List<LinkFinding> accepted = toAccept(found, consent.isForced());
        consent.require(link.name(), accepted);
        for (LinkFinding it : found) {
            if (!consent.isForced() && it.kind().isAwaited()) {
                return LinkProgress.waitingFor(it.describe());
            }
        }
        findings.all().forEach(it -> notes.add(it.message()));
        asItIs =
                consent.isForced()
                        || !check.hasSource()
                        || findings.hasAny(Kind.PRODUCERS)
                        || findings.hasAny(Kind.OPEN_TRANSACTION)
                        || findings.hasAny(Kind.TOPIC_DIVERGED);
        Map<String, Topic> linked = check.linked();
        String waiting = asItIs && !linked.isEmpty() ? lowerGroups(linked) : null;
        if (waiting != null) {
            return LinkProgress.waitingFor(waiting);
        }
        List<Promotion> changed = new ArrayList<>();
        link.change(store -> changed.addAll(mark(store, linked)));
        for (Promotion mark : changed) {
            awaitWritable(link.local(mark));
        }
        return LinkProgress.done(results, notes);
    }

    /**
     * Lowers the offsets beyond the copy, which would skip the first new records. The link itself
     * never commits such an offset, but a consumer that has come from the source may have. Returns
     * why the groups cannot be read yet, or null.
     */
    private @Nullable String lowerGroups(Map<String, Topic> linked) throws InterruptedException {
        ConsumerGroupImports imports = links.imports();
        if (imports == null) {
            return null;
        }
        TenantId tenant = link.group().definition().tenant();
        Predicate<String> ofLink = link.groups();
        List<ExportedGroup> groups;
        try {
            groups = links.localGroups(tenant, linked.keySet(), false);
        } catch (RefusedException e) {
            return e.refusal().message();
        }
        for (ExportedGroup group : groups) {
            List<Import> lowered = ofLink.test(group.name()) ? lowered(group, linked) : List.of();
            if (!lowered.isEmpty()) {
                notes.add(lower(imports, tenant, group.name(), lowered));
            }
        }
        return null;
    }

    private static List<Import> lowered(ExportedGroup group, Map<String, Topic> linked) {
        List<Import> lowered = new ArrayList<>();
        for (ExportedOffset offset : group.offsets()) {
            long end =
                    LinkTopics.partition(
                                    Objects.requireNonNull(linked.get(offset.topic())),
                                    offset.partition())
                            .logEndOffset();
            if (offset.offset() > end) {
                lowered.add(
                        new Import(
                                offset.topic(),
                                offset.partition(),
                                end,
                                "",
                                offset.offset(),
                                offset.offset()));
            }
        }
        return lowered;
    }

    private static String lower(
            ConsumerGroupImports imports, TenantId tenant, String group, List<Import> lowered)
            throws InterruptedException {
        try {
            TaskGroup.await(imports.importOffsets(tenant, group, lowered));
            return "group '%s' was beyond the copy, and now resumes at its end".formatted(group);
        } catch (RefusedException e) {
            return "group '%s' is beyond the copy and would skip new records, so reset its offsets: %s"
                    .formatted(group, e.refusal().message());
        }
    }

    /**
     * Stores the marks in one change, releases the topics, and returns the writable ones' marks.
     */
    private List<Promotion> mark(LinkStore store, Map<String, Topic> linked)
            throws InterruptedException {
        Map<String, String> changes = new HashMap<>();
        Map<String, Promotion> marks = Promotion.all(store.all());
        marks.keySet().removeIf(selected.negate());
        marks.replaceAll((_, mark) -> again(mark));
        for (Topic local : linked.values()) {
            if (!marks.containsKey(local.name())) { // A concurrent request may have promoted it.
                marks.put(local.name(), first(local, store.all(), changes));
            }
        }
        marks.values().forEach(it -> changes.put(it.key(), it.stored()));
        store.write(changes);
        link.settle(marks.values());
        return List.copyOf(marks.values());
    }

    /** A second promotion can only start the copying back, or cancel an unfinished return. */
    private Promotion again(Promotion mark) {
        PromotionState state =
                switch (mark.state()) {
                    case PROMOTED -> reverse ? PromotionState.REVERSED : PromotionState.PROMOTED;
                    case REVERSED, REVERTING -> PromotionState.REVERSED;
                    case REVERTED ->
                            throw new RefusedException(
                                    Reason.INVALID_REQUEST,
                                    "topic '%s' has returned to the source. Delete it here to copy it again, or select other topics"
                                            .formatted(mark.topic()));
                };
        results.add(new TopicResult(mark.topic(), state, state != mark.state(), 0));
        return mark.with(state);
    }

    private Promotion first(Topic local, Map<String, String> stored, Map<String, String> changes)
            throws InterruptedException {
        RemoteTopic remote = check.source().get(local.name());
        UUID remoteId = remote == null ? LinkCheckpoint.UNKNOWN_ID : remote.id();
        long[] ends = new long[local.partitionCount()];
        for (int i = 0; i < ends.length; i++) {
            LinkedPartition partition = LinkTopics.partition(local, i);
            await(
                    () -> partition.highWatermark() == partition.logEndOffset(),
                    "the last copied records are not durable yet");
            ends[i] = partition.highWatermark();
            changes.put(
                    PromotedPosition.key(local.name(), i), PromotedPosition.at(ends[i]).stored());
            LinkCheckpoint checkpoint = LinkCheckpoint.find(stored, local, i);
            remoteId = checkpoint == null ? remoteId : checkpoint.remoteId();
        }
        if (!asItIs && remote != null && endsAfter(ends, remote)) {
            throw new RefusedException(
                    Reason.IN_USE,
                    "topic '%s' still grows in the source. Stop its producers first"
                            .formatted(local.name()));
        }
        var state = reverse ? PromotionState.REVERSED : PromotionState.PROMOTED;
        long lag =
                remote == null
                        ? TopicFindings.lastKnownLag(status, local)
                        : TopicFindings.lag(local, remote);
        results.add(new TopicResult(local.name(), state, true, lag));
        long delayMillis =
                remote == null
                        ? SourceDelay.storedMillis(stored, local.name())
                        : SourceDelay.millis(remote);
        if (delayMillis > 0) {
            notes.add(
                    "topic '%s' has the source's delivery.delay.ms=%d"
                            .formatted(local.name(), delayMillis));
        }
        long nowMillis = link.group().plugin().clock().wallMillis();
        return new Promotion(
                local.name(), state, local.id().uuid(), remoteId, nowMillis, delayMillis, false);
    }

    /** Returns true if the link has copied records since the check. */
    private static boolean endsAfter(long[] ends, RemoteTopic remote) {
        return LongStream.of(ends).sum()
                > remote.partitions().stream().mapToLong(Range::highWatermark).sum();
    }

    /** A partition applies its new config shortly after the metadata has it. */
    private void awaitWritable(@Nullable Topic local) throws InterruptedException {
        for (int i = 0; local != null && i < local.partitionCount(); i++) {
            LinkedPartition partition = LinkTopics.partition(local, i);
            await(
                    () -> partition.linkedEnd(link.name()) < 0,
                    "topic '" + local.name() + "' is not writable yet");
        }
    }

    private static void await(BooleanSupplier condition, String otherwise)
            throws InterruptedException {
        for (int i = 0; !condition.getAsBoolean(); i++) {
            if (i == MAX_POLLS) {
                throw new RefusedException(Reason.NOT_READY, otherwise + ". Repeat the promotion");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }
}
