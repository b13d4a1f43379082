// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.directory;

import io.mortise.spi.objects.ObjectStore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Runs the calls of a store on platform threads. File I/O occupies the carrier of a virtual thread,
 * so a network file system that hangs would stop the whole broker.
 */
final class PlatformThreadStore implements ObjectStore {
    private final ObjectStore store;
    private final ExecutorService threads =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform().daemon().name("mortise-directory-", 1).factory());

    PlatformThreadStore(ObjectStore store) {
        this.store = store;
    }

    @Override
    public void put(String key, ByteBuffer content) throws IOException {
        call(
                () -> {
                    store.put(key, content);
                    return true;
                });
    }

    @Override
    public byte[] read(String key, long position, int maxLength) throws IOException {
        return call(() -> store.read(key, position, maxLength));
    }

    @Override
    public void list(String prefix, ObjectStore.KeyVisitor visitor) throws IOException {
        call(
                () -> {
                    store.list(prefix, visitor);
                    return true;
                });
    }

    @Override
    public void delete(List<String> keys) throws IOException {
        call(
                () -> {
                    store.delete(keys);
                    return true;
                });
    }

    private <T> T call(Callable<T> operation) throws IOException {
        try {
            return threads.submit(operation).get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for the file system", e);
        }
    }

    @Override
    public void close() throws IOException {
        threads.shutdownNow();
        store.close();
    }
}
