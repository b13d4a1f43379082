// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.cluster.member.Roster;
import io.mortise.kernel.metadata.ClusterEntries;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.Metadata.Change;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataImage.DefinitionKey;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionPut;
import io.mortise.kernel.metadata.NodeJson;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Broker.Endpoint;
import io.mortise.spi.broker.Broker.Node;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The registered broker nodes: their leases in the metadata and, on the active node, their last
 * reports. Thread-safe.
 */
public final class BrokerLeases {
    private static final int FIRST_ID = 1_000;
    private static final int MAX_NODES = 64;
    private static final DefinitionKey KEY = new DefinitionKey(ClusterEntries.CLUSTER, "brokers");

    /** While it exists, its node may hold sessions. */
    public record Lease(int id, String token, String version, int maxFeatureLevel) {}

    /** The load and the endpoints in a broker node's heartbeat. */
    public record Report(
            boolean ready,
            int connections,
            int relayedConnections,
            int sessions,
            List<Endpoint> endpoints) {}

    /**
     * The bytes that a node has appended in frames since it connected to the active node.
     *
     * @param members the size of the stubs, and of the batches that are in no pack
     */
    public record AppendedBytes(long members, long journal, long store) {}

    /**
     * A node as the admin API shows it. The last fields are null without a current report.
     *
     * @param remote {@code ready}, or why the node cannot use the object store; null if the cluster
     *     has none
     */
    public record Status(
            int id,
            String version,
            @Nullable Boolean ready,
            @Nullable Integer connections,
            @Nullable Integer relayedConnections,
            @Nullable Integer sessions,
            List<Endpoint> endpoints,
            @Nullable String remote,
            @Nullable AppendedBytes appendedBytes) {}

    private final Metadata metadata;
    private final Map<Integer, Report> reports = new ConcurrentSkipListMap<>();
    private final Map<Integer, String> stores = new ConcurrentSkipListMap<>();
    private final Map<Integer, Supplier<AppendedBytes>> appends = new ConcurrentSkipListMap<>();

    BrokerLeases(Metadata metadata) {
        this.metadata = metadata;
    }

    static List<Lease> stored(MetadataImage image) {
        String text = image.definitions().find(KEY);
        return text == null
                ? List.of()
                : List.of(NodeJson.decode(text.getBytes(UTF_8), Lease[].class));
    }

    public List<Lease> all() {
        return stored(metadata.image());
    }

    /** Stores a lease unless its token has one. The stage fails with a {@link RefusedException}. */
    public CompletionStage<Lease> register(BrokerHello hello) {
        return metadata.change(
                image -> {
                    int level = image.featureLevel().number();
                    if (hello.maxFeatureLevel() < level) {
                        throw new RefusedException(
                                Reason.UNSUPPORTED,
                                "the cluster has feature level " + level + ". Upgrade this node");
                    }
                    List<Lease> leases = stored(image);
                    Optional<Lease> known =
                            leases.stream().filter(it -> it.token.equals(hello.token())).findAny();
                    if (known.isPresent()) {
                        return new Change<>(List.of(), known.get());
                    }
                    if (leases.size() >= MAX_NODES) {
                        throw new RefusedException(
                                Reason.QUOTA_EXCEEDED,
                                "the cluster has "
                                        + MAX_NODES
                                        + " broker nodes, which is the limit");
                    }
                    var lease =
                            new Lease(
                                    freeId(leases, ClusterDefinitions.roster(image)),
                                    hello.token(),
                                    hello.version(),
                                    hello.maxFeatureLevel());
                    return new Change<>(
                            put(Stream.concat(leases.stream(), Stream.of(lease))), lease);
                });
    }

    private static int freeId(List<Lease> leases, @Nullable Roster members) {
        return IntStream.iterate(FIRST_ID, id -> id + 1)
                .filter(
                        id ->
                                leases.stream().noneMatch(it -> it.id == id)
                                        && (members == null || members.find(id) == null))
                .findFirst()
                .orElseThrow();
    }

    /** Removes a lease. */
    public CompletionStage<?> end(Lease lease) {
        return metadata.change(
                image ->
                        new Change<>(
                                put(stored(image).stream().filter(it -> !it.equals(lease))), true));
    }

    private static List<MetadataRecord> put(Stream<Lease> leases) {
        return List.of(
                new DefinitionPut(
                        KEY.plugin(),
                        KEY.name(),
                        new String(
                                NodeJson.encode(
                                        leases.sorted(Comparator.comparingInt(Lease::id)).toList()),
                                UTF_8)));
    }

    /** Sets a node's report, or removes it for null. */
    public void report(int id, @Nullable Report report) {
        reports.compute(id, (_, _) -> report);
    }

    /** Sets the state of a node's object store, or removes it for null. */
    public void reportStore(int id, @Nullable String state) {
        stores.compute(id, (_, _) -> state);
    }

    /** Sets the source of a node's appended bytes, until the result is closed. */
    public Registration reportAppends(int id, Supplier<AppendedBytes> source) {
        appends.put(id, source);
        return () -> appends.remove(id, source);
    }

    /** Returns the nodes that accept clients. */
    public List<Node> serving() {
        return reports.entrySet().stream()
                .filter(it -> it.getValue().ready && !it.getValue().endpoints.isEmpty())
                .map(it -> new Node(it.getKey(), it.getValue().endpoints))
                .toList();
    }

    public List<Status> status() {
        return all().stream().map(it -> status(it, reports.get(it.id))).toList();
    }

    private Status status(Lease lease, @Nullable Report report) {
        Supplier<AppendedBytes> appended = appends.get(lease.id);
        return report == null
                ? new Status(lease.id, lease.version, null, null, null, null, List.of(), null, null)
                : new Status(
                        lease.id,
                        lease.version,
                        report.ready,
                        report.connections,
                        report.relayedConnections,
                        report.sessions,
                        report.endpoints,
                        stores.get(lease.id),
                        appended == null ? null : appended.get());
    }
}
