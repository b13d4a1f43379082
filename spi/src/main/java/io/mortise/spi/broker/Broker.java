// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import io.mortise.spi.LogId;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** The broker as a plugin sees it. Any thread. */
@ProviderType
public interface Broker {
    Topics topics();

    Sessions sessions();

    /** Publishing and reading without a session. */
    Messages messages();

    /**
     * Messages that wait until they are due or decided on. Always the same.
     *
     * @throws io.mortise.spi.RefusedException UNSUPPORTED: this broker holds none
     */
    default HeldMessages heldMessages() {
        throw new RefusedException(Reason.UNSUPPORTED, "this broker holds no messages back");
    }

    Security security();

    /** The memory that clients may make this node use. Always the same. */
    default MemoryBudget memory() {
        return MemoryBudget.UNLIMITED;
    }

    /** Where protocols tell of their messages, for distributed traces. Always the same. */
    default Tracing tracing() {
        return Tracing.NONE;
    }

    /** 22 characters of base64url, as Kafka's cluster ids. */
    String clusterId();

    /** This node; its {@link Node#id} is never negative. */
    Node self();

    /** All nodes that serve clients, in order of id. */
    List<Node> nodes();

    /**
     * The protocol of one of this node's {@linkplain Endpoint#listener listeners}: the name by
     * which its plugin asked for it, such as {@code mqtt} for a listener {@code mqtts}.
     */
    default String protocolOf(String listener) {
        return listener; // of a broker with one listener for each protocol
    }

    /** Who keeps the metadata, as far as this node knows. Does not block. */
    default MetadataQuorum metadataQuorum() {
        return MetadataQuorum.alone(self().id(), -1); // of a broker that keeps no log of it
    }

    /** A block of idempotent producer ids that no one else will ever get. */
    CompletionStage<ProducerIdBlock> allocateProducerIds();

    /**
     * Where this node's storage engines keep their logs, in order of their names: each in one
     * directory or more. Asks the file system: may block, so on no event loop.
     */
    default List<LogDirectory> logDirectories() {
        return List.of(); // of a broker without storage engines
    }

    /**
     * A node.
     *
     * @param endpoints where clients reach it, by listener name
     */
    record Node(int id, List<Endpoint> endpoints) {
        public Node {
            endpoints = List.copyOf(endpoints);
        }
    }

    /** Where clients reach a listener: the advertised host and port. */
    record Endpoint(String listener, String host, int port) {}

    /**
     * A directory of one storage engine.
     *
     * @param engine as topics name it in {@code storage.engine}
     * @param path absolute
     * @param totalBytes of its file system; -1 if unknown, or the engine keeps nothing there
     * @param usableBytes of these, what may still be written; -1 likewise
     * @param offline why it is out of service; null if it is not
     * @param logs that it keeps
     */
    record LogDirectory(
            String engine,
            String path,
            long totalBytes,
            long usableBytes,
            @Nullable Refusal offline,
            Set<LogId> logs) {
        public LogDirectory {
            logs = Set.copyOf(logs);
        }
    }

    /** Producer ids {@code first} to {@code first + count - 1}. */
    record ProducerIdBlock(long first, int count) {}
}
