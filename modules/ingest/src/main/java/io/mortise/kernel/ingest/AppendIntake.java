// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.ingest;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.cluster.BrokerLeases;
import io.mortise.kernel.delivery.append.AppendOrder;
import io.mortise.kernel.delivery.append.StampedAppend;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.ingest.AdmittedFrame.Slot;
import io.mortise.kernel.ingest.IngestFrames.Append;
import io.mortise.kernel.ingest.IngestFrames.Appended;
import io.mortise.kernel.ingest.IngestFrames.Client;
import io.mortise.kernel.ingest.IngestFrames.Entry;
import io.mortise.kernel.ingest.IngestFrames.Group;
import io.mortise.kernel.partition.StubPartition;
import io.mortise.kernel.partition.callback.ForeignExecutors;
import io.mortise.kernel.partition.settings.WritePath;
import io.mortise.kernel.record.BatchStub;
import io.mortise.kernel.record.OrderStamp;
import io.mortise.kernel.record.PackId;
import io.mortise.kernel.remote.PackAdmission;
import io.mortise.kernel.remote.TierService;
import io.mortise.kernel.stream.Reply;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.protocol.AppendGuard;
import io.netty.util.collection.LongObjectHashMap;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiPredicate;
import java.util.function.Function;

/**
 * Takes the frames of one stream on the active node. It admits a frame as a whole, and only in its
 * turn, so a refused pack never lets a later batch overtake. Confined to the stream's event loop.
 */
final class AppendIntake {
    private static final Refusal OUT_OF_TURN =
            new Refusal(Reason.OUT_OF_ORDER_SEQUENCE, "an earlier frame has been refused");

    /**
     * The services of the active node.
     *
     * @param guards finds the guard of a protocol
     * @param tiering null without an object store
     */
    record Services(
            Topics topics,
            AppendOrder order,
            BiPredicate<Client, String> mayWrite,
            Function<String, @Nullable AppendGuard> guards,
            @Nullable TierService tiering) {}

    private final Services services;
    private final Executor loop;
    private final Runnable sendMetadata;
    private final long[] nextNumbers = new long[Lane.PATHS.size()];

    /** The requests of the clients of which one has to wait, by client. */
    private final LongObjectHashMap<ArrayDeque<RequestAppend>> waiting = new LongObjectHashMap<>();

    private final LongAdder frameBytes = new LongAdder();
    private final LongAdder journalBytes = new LongAdder();
    private final LongAdder storeBytes = new LongAdder();
    private PackAdmission.@Nullable Proof proof;
    private boolean closed;

    AppendIntake(Services services, Executor loop, Runnable sendMetadata) {
        this.services = services;
        this.loop = loop;
        this.sendMetadata = sendMetadata;
    }

    /** Admits the node's packs from now on. */
    void use(PackAdmission.Proof ofStore) {
        proof = ofStore;
    }

    /**
     * Drops the requests that wait. Rounds are still appended: they have their stamps, which later
     * messages follow.
     */
    void close() {
        closed = true;
    }

    void accept(Append request, Reply reply) {
        if (request.number() != nextNumbers[request.lane()]) {
            reply.refuse(OUT_OF_TURN);
            return;
        }
        PackAdmission.Admitted admission;
        try {
            admission = admitStubs(request);
        } catch (RefusedException e) {
            sendMetadata.run();
            reply.refuse(e.refusal());
            return;
        }
        nextNumbers[request.lane()]++;
        TierService tiering = services.tiering();
        WritePath path = Lane.PATHS.get(request.lane());
        var frame =
                new AdmittedFrame(
                        request.groups().stream().mapToInt(it -> it.entries().size()).sum(),
                        loop,
                        admission.untilSequenced(),
                        results -> {
                            admission.untilAnswered().close();
                            reply.send(
                                    new Appended(tiering != null && tiering.slows(path), results));
                        });
        for (Group group : request.groups()) {
            group.entries().forEach(this::count);
            List<Slot> slots = frame.add(group, services.topics());
            Client client = group.client();
            if (client == null) {
                appendRound(slots, group.highestRank());
            } else {
                enqueue(client.number(), new RequestAppend(client, slots, services, loop));
            }
        }
        frame.seal();
    }

    private void count(Entry entry) {
        frameBytes.add(entry.batch().readableBytes());
        if (entry.isStub()) {
            BatchStub stub = BatchStub.read(entry.batch(), 0);
            (stub.pack().isInStore() ? storeBytes : journalBytes).add(stub.length());
        }
    }

    /** Thread-safe. */
    BrokerLeases.AppendedBytes appendedBytes() {
        return new BrokerLeases.AppendedBytes(
                frameBytes.sum(), journalBytes.sum(), storeBytes.sum());
    }

    private PackAdmission.Admitted admitStubs(Append request) {
        PackId pack = request.pack();
        if (pack == null) {
            return PackAdmission.Admitted.NO_PACK;
        }
        for (Group group : request.groups()) {
            for (Entry entry : group.entries()) {
                if (entry.isStub()) {
                    requirePacked(entry.partition());
                }
            }
        }
        return requireNonNull(services.tiering(), "a stub without a confirmed store")
                .packAdmission()
                .admit(proof, pack);
    }

    private void requirePacked(PartitionKey key) {
        Topic topic = services.topics().find(key.topic());
        if (topic != null
                && key.index() < topic.partitionCount()
                && !(topic.partition(key.index()) instanceof StubPartition log
                        && log.takesStubs())) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG, "topic '" + topic.name() + "' takes no stubs");
        }
    }

    private void enqueue(long client, RequestAppend request) {
        ArrayDeque<RequestAppend> earlier = waiting.get(client);
        if (earlier != null) {
            earlier.add(request);
        } else if (!request.proceed(closed, () -> resume(client))) {
            waiting.put(client, new ArrayDeque<>(List.of(request)));
        }
    }

    private void resume(long client) {
        ArrayDeque<RequestAppend> requests = requireNonNull(waiting.get(client));
        while (!requests.isEmpty() && requests.element().proceed(closed, () -> resume(client))) {
            requests.remove();
        }
        if (requests.isEmpty()) {
            waiting.remove(client);
        }
    }

    /** A round is stamped only now, so that no reader waits for its put. */
    private void appendRound(List<Slot> slots, int highestRank) {
        Executor wake = task -> ForeignExecutors.on(loop, task);
        List<StampedAppend> places =
                slots.stream()
                        .map(
                                it ->
                                        new StampedAppend(
                                                services.order(),
                                                it.topic,
                                                it.entry.partition().index(),
                                                it.entry.firstRank(),
                                                wake))
                        .toList();
        long stamp = StampedAppend.stamp(services.order(), places, highestRank);
        for (int i = 0; i < slots.size(); i++) {
            Slot slot = slots.get(i);
            StampedAppend place = places.get(i);
            OrderStamp.restamp(slot.entry.batch(), stamp);
            place.onTurn(() -> appendStamped(slot, place));
        }
    }

    private static void appendStamped(Slot slot, StampedAppend place) {
        if (slot.append(
                Partition.Origin.BROKER, AckLevel.DURABLE, () -> appendStamped(slot, place))) {
            if (slot.placement.refusal() == null) {
                place.appended(slot.placement.endOffset());
            } else {
                place.abandon();
            }
        }
    }
}
