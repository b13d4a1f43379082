// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.install;

import io.mortise.kernel.connector.install.Catalog.Jar;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionPut;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionRemoved;
import io.mortise.kernel.plugin.BundlePeers;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.kernel.runtime.Stages;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Installs and uninstalls entries on the active node, one at a time. The metadata names an
 * installation only when a majority of the members has its jars. Thread-safe; the methods block.
 */
final class Installer {
    /** The limit for all downloads of one command. Clients wait five minutes for its answer. */
    static final Duration DOWNLOAD_TIMEOUT = Duration.ofMinutes(4);

    private final JarStore store;
    private final NodeLibraries libraries;
    private final Metadata metadata;
    private final @Nullable BundlePeers peers;
    private final Clock clock;
    private final ReentrantLock changing = new ReentrantLock();

    /**
     * Creates the installer.
     *
     * @param peers null on a single node
     */
    Installer(
            JarStore store,
            NodeLibraries libraries,
            Metadata metadata,
            @Nullable BundlePeers peers,
            Clock clock) {
        this.store = store;
        this.libraries = libraries;
        this.metadata = metadata;
        this.peers = peers;
        this.clock = clock;
    }

    /** Installs, upgrades or repairs an entry, or throws a {@link RefusedException}. */
    void install(Catalog catalog, String name, JarSource source) {
        Catalog.Entry entry = catalog.entry(name);
        Installation installation = catalog.installation(entry);
        lock();
        try {
            libraries.spare(installation.jars());
            long deadlineNanos = clock.nanoTime() + DOWNLOAD_TIMEOUT.toNanos();
            for (Jar jar : catalog.jars(entry)) {
                download(jar, source, deadlineNanos);
            }
            if (peers != null) {
                peers.stageJars(name, installation.jars());
            }
            commit(new DefinitionPut(Installation.OWNER, name, installation.text()));
            String problem = libraries.problems().get(name);
            if (problem != null) {
                throw new RefusedException(Reason.INTERNAL_ERROR, problem);
            }
        } finally {
            changing.unlock();
        }
    }

    /** Uninstalls an entry, even one that the catalogue no longer has. */
    void uninstall(String name) {
        lock();
        try {
            if (!Installation.all(metadata.image()).containsKey(name)) {
                throw new RefusedException(
                        Reason.UNKNOWN_RESOURCE,
                        "'%s' is not installed. 'mortise connector catalog' shows what is"
                                .formatted(name));
            }
            commit(new DefinitionRemoved(Installation.OWNER, name));
        } finally {
            changing.unlock();
        }
    }

    private void lock() {
        if (!changing.tryLock()) {
            throw new RefusedException(
                    Reason.BUSY,
                    "another installation is in progress. Try again when it has ended");
        }
    }

    private void commit(MetadataRecord record) {
        Stages.join(metadata.change(_ -> Metadata.Change.of(List.of(record))));
        libraries.follow();
        if (peers != null) {
            peers.awaitFollowers();
        }
    }

    private void download(Jar jar, JarSource source, long deadlineNanos) {
        try {
            if (store.verify(jar.sha256())) {
                return;
            }
            try (var bytes = new LimitedStream(source.open(jar), jar, deadlineNanos)) {
                if (store.add(jar.sha256(), bytes) == null) {
                    throw new IOException(
                            "its SHA-256 is not " + jar.sha256() + ", so it has been altered");
                }
            }
        } catch (IOException failed) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    "nothing was installed, because %s cannot be fetched from %s: %s. Try again, or name another repository or a folder with --from"
                            .formatted(jar.fileName(), source, describe(failed)));
        }
    }

    private static String describe(IOException failure) {
        return switch (failure) {
            case UnknownHostException _ -> "its host name cannot be resolved";
            case SocketTimeoutException _ -> "it does not answer";
            default -> PlainFailure.text(failure);
        };
    }

    /** Fails unless a jar has its listed size and arrives before the deadline. */
    private final class LimitedStream extends FilterInputStream {
        private final long sizeBytes;
        private final long deadlineNanos;
        private long position;

        LimitedStream(InputStream in, Jar jar, long deadlineNanos) {
            super(in);
            this.sizeBytes = jar.sizeBytes();
            this.deadlineNanos = deadlineNanos;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            if (libraries.isClosed()) {
                throw new IOException("the node is stopping");
            } else if (clock.nanoTime() - deadlineNanos > 0) {
                throw new IOException(
                        "the downloads took more than %d minutes; the complete jars are kept"
                                .formatted(DOWNLOAD_TIMEOUT.toMinutes()));
            }
            int count = in.read(target, offset, length);
            position += Math.max(count, 0);
            if (position > sizeBytes) {
                throw new IOException("it has more than the listed " + sizeBytes + " bytes");
            } else if (count < 0 && position < sizeBytes) {
                throw new IOException("it ends after " + position + " of " + sizeBytes + " bytes");
            }
            return count;
        }
    }
}
