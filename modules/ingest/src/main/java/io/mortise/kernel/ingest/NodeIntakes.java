// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.ingest;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.cluster.BrokerLeases;
import io.mortise.kernel.ingest.IngestFrames.Append;
import io.mortise.kernel.ingest.IngestFrames.Client;
import io.mortise.kernel.ingest.IngestFrames.StoreProbe;
import io.mortise.kernel.ingest.IngestFrames.StoreState;
import io.mortise.kernel.ingest.IngestFrames.Upload;
import io.mortise.kernel.ingest.IngestFrames.Uploaded;
import io.mortise.kernel.node.ActiveNode;
import io.mortise.kernel.partition.settings.WritePath;
import io.mortise.kernel.remote.PackAdmission;
import io.mortise.kernel.remote.TierService;
import io.mortise.kernel.remote.service.ObjectStoreService;
import io.mortise.kernel.stream.Encoded;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Reply;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.protocol.AppendGuard;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Serves the lanes of all broker nodes on the active node, and knows which of them can use the
 * object store. Thread-safe.
 */
final class NodeIntakes {
    private static final long ALARM_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final ActiveNode node;
    private final BrokerLeases leases;
    private final AppendIntake.Services services;

    /** The time since which each node cannot use the store. */
    private final Map<Integer, Long> problems = new ConcurrentSkipListMap<>();

    NodeIntakes(ActiveNode node, BrokerLeases leases) {
        this.node = node;
        this.leases = leases;
        this.services =
                new AppendIntake.Services(
                        node.topics(),
                        node.delivery().order(),
                        this::mayWrite,
                        name -> node.protocols().with(AppendGuard.class).get(name),
                        requireNonNull(node.core().services().find(ObjectStoreService.class))
                                .tiering());
        node.core().alarms().add(IngestService.WRITE_FALLBACK, this::fallbacks);
    }

    private boolean mayWrite(Client client, String topic) {
        Security security = node.delivery().security();
        boolean allowed =
                security.allowed(
                        client.principal(),
                        client.host(),
                        Operation.WRITE,
                        ResourceType.TOPIC,
                        topic);
        if (!allowed) {
            security.refused(
                    client.principal(), client.host(), Operation.WRITE, ResourceType.TOPIC, topic);
        }
        return allowed;
    }

    /** Omits the cause, which can quote the configuration: the health route needs no login. */
    private Stream<String> fallbacks() {
        if (problems.isEmpty()
                || services.tiering() == null
                || node.topics().all().stream()
                        .noneMatch(it -> WritePath.of(it) == WritePath.STORE)) {
            return Stream.empty();
        }
        return problems.entrySet().stream()
                .filter(it -> node.delivery().clock().nanoTime() - it.getValue() > ALARM_NANOS)
                .map(
                        it ->
                                "broker node %d cannot use the object store, so it writes through the members at a limited rate. 'mortise cluster status' shows the cause"
                                        .formatted(it.getKey()));
    }

    /** Called on the stream's event loop. */
    void serve(int nodeId, NodeStream stream, Runnable flush) {
        var served = new Served(nodeId, stream, new AppendIntake(services, stream.loop(), flush));
        TierService tiering = services.tiering();
        if (tiering == null) {
            stream.on(Op.APPEND, Append::read, served.intake::accept);
        } else {
            var gate =
                    new PackGate(
                            tiering.packAdmission(),
                            node.delivery().scheduler(),
                            stream.loop(),
                            served.intake::accept);
            stream.on(Op.APPEND, Append::read, gate::accept);
            stream.onClose(gate::close);
        }
        stream.on(
                Op.STORE_STATE,
                StoreState::read,
                (state, reply) -> {
                    served.unready(state.problem());
                    reply.complete(null);
                });
        stream.on(Op.STORE_PROBE, StoreProbe::read, served::probe);
        stream.onClose(served::close);
        stream.onClose(leases.reportAppends(nodeId, served.intake::appendedBytes)::close);
    }

    /** One stream. Confined to its event loop. */
    private final class Served {
        final AppendIntake intake;
        private final int id;
        private final NodeStream stream;
        private Registration uploading = () -> {};

        Served(int id, NodeStream stream, AppendIntake intake) {
            this.id = id;
            this.stream = stream;
            this.intake = intake;
        }

        void unready(String problem) {
            uploading.close();
            problems.putIfAbsent(id, node.delivery().clock().nanoTime());
            leases.reportStore(id, services.tiering() == null ? null : problem);
        }

        void probe(StoreProbe probe, Reply reply) {
            TierService tiering = services.tiering();
            if (tiering == null) {
                reply.refuse(
                        new Refusal(
                                Reason.REMOTE_UNAVAILABLE, "the active node has no object store"));
                return;
            }
            reply.sendWhenDone(
                    CompletableFuture.supplyAsync(
                                    () -> tiering.packAdmission().verify(probe.pack()),
                                    node.delivery().scheduler()::execute)
                            .thenApplyAsync(
                                    proof -> {
                                        if (!stream.isClosed()) {
                                            ready(tiering, proof, probe.uploadBytes());
                                        }
                                        return Encoded.EMPTY;
                                    },
                                    stream.loop()));
        }

        private void ready(TierService tiering, PackAdmission.Proof proof, long uploadBytes) {
            intake.use(proof);
            uploading.close();
            uploading =
                    tiering.rewrites()
                            .add(
                                    rewrites ->
                                            stream.call(new Upload(rewrites))
                                                    .thenApply(
                                                            body ->
                                                                    Uploaded.read(body)
                                                                            .revisions()),
                                    uploadBytes);
            problems.remove(id);
            leases.reportStore(id, "ready");
        }

        void close() {
            intake.close();
            uploading.close();
            problems.remove(id);
            leases.reportStore(id, null);
        }
    }
}
