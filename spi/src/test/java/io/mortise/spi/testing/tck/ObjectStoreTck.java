// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing.tck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.plugin.PluginContext;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.TestMetrics;
import io.mortise.spi.testing.TestStorageContext;
import io.mortise.spi.testing.VolatileFileLayer;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/**
 * The tests that every {@link ObjectStore} must pass. Each uses a folder of its own in the store.
 */
@Tag("no-rerun")
public abstract class ObjectStoreTck {
    /** More than one page of a listing in S3 and HDFS. */
    private static final int MANY = 1_010;

    private final String folder = UUID.randomUUID() + "/";

    /** Opens a client. All clients of a test must see the same objects. */
    protected abstract ObjectStore open() throws IOException;

    /** Opens a client whose server, bucket or directory does not exist. */
    protected abstract ObjectStore openUnavailable() throws IOException;

    /** Returns a context with the given settings, to which no defaults are added. */
    protected static PluginContext context(Map<String, String> settings) {
        var clock = new FakeClock();
        clock.jumpWallMillis(System.currentTimeMillis() - clock.wallMillis());
        return new TestStorageContext(
                new VolatileFileLayer(),
                settings,
                clock,
                new FakeScheduler(clock),
                new Random(),
                new TestMetrics());
    }

    protected static List<String> keys(ObjectStore store, String prefix) throws IOException {
        List<String> keys = new ArrayList<>();
        store.list(prefix, keys::add);
        return keys;
    }

    private static byte[] content(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    @Test
    public void anotherClientReadsRangesOfWhatWasPut() throws IOException {
        byte[] bytes = content(1_000);
        try (ObjectStore writer = open();
                ObjectStore reader = open()) {
            for (int attempt = 0; attempt < 2; attempt++) {
                writer.put(folder + "a", ByteBuffer.wrap(bytes).slice(40, 900).position(60));
            }
            assertThat(reader.read(folder + "a", 0, 64 << 20))
                    .isEqualTo(Arrays.copyOfRange(bytes, 100, 940));
            assertThat(reader.read(folder + "a", 7, 3))
                    .isEqualTo(Arrays.copyOfRange(bytes, 107, 110));
            assertThat(reader.read(folder + "a", 839, 3)).containsExactly(bytes[939]);
            assertThat(reader.read(folder + "a", 840, 3)).isEmpty();
            assertThat(keys(reader, folder)).containsExactly(folder + "a");
        }
    }

    @Test
    public void aLargeObjectAppearsWholeOrNotAtAll() throws Exception {
        byte[] bytes = content(12 << 20);
        try (ObjectStore store = open();
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<?> put =
                    threads.submit(
                            () -> {
                                store.put(folder + "a", ByteBuffer.wrap(bytes));
                                return true;
                            });
            while (!put.isDone() && keys(store, folder).isEmpty()) {
                Thread.yield();
            }
            assertThat(Arrays.mismatch(store.read(folder + "a", 0, bytes.length), bytes))
                    .as("the first wrong byte")
                    .isEqualTo(-1);
            put.get();
        }
    }

    @Test
    public void listsAFolderAtAnyDepthAndDeletesOnlyTheNamedKeys() throws IOException {
        try (ObjectStore store = open()) {
            for (String name : List.of("1/a", "1/ab", "1/b/c", "10/a")) {
                store.put(folder + name, ByteBuffer.allocate(1));
            }
            store.delete(List.of(folder + "missing/key", folder + "1/a"));
            assertThat(keys(store, folder + "1/"))
                    .containsExactlyInAnyOrder(folder + "1/ab", folder + "1/b/c");
            assertThat(keys(store, folder + "2/")).isEmpty();
            assertThatThrownBy(() -> store.read(folder + "1/a", 0, 1))
                    .isInstanceOf(NoSuchFileException.class);
        }
    }

    @Test
    public void listsMoreThanAPageWhileTheVisitorDeletes() throws Exception {
        try (ObjectStore store = open();
                var threads = Executors.newFixedThreadPool(8)) {
            List<String> all = IntStream.range(0, MANY).mapToObj(it -> folder + it).toList();
            List<Future<?>> puts = new ArrayList<>();
            all.forEach(
                    key ->
                            puts.add(
                                    threads.submit(
                                            () -> {
                                                store.put(key, ByteBuffer.allocate(1));
                                                return true;
                                            })));
            for (Future<?> put : puts) {
                put.get();
            }
            List<String> listed = new ArrayList<>();
            store.list(
                    folder,
                    key -> {
                        listed.add(key);
                        if (listed.size() == 1_000) {
                            store.delete(listed);
                        }
                    });
            assertThat(listed).containsExactlyInAnyOrderElementsOf(all);
            assertThat(keys(store, folder))
                    .containsExactlyInAnyOrderElementsOf(listed.subList(1_000, MANY));
        }
    }

    @Test
    public void anUnavailableStoreFailsAndDoesNotLookEmpty() throws IOException {
        try (ObjectStore store = openUnavailable()) {
            assertThatThrownBy(() -> keys(store, folder)).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> store.read(folder + "a", 0, 1))
                    .isInstanceOf(IOException.class)
                    .isNotInstanceOf(NoSuchFileException.class);
            assertThatThrownBy(() -> store.put(folder + "a", ByteBuffer.allocate(1)))
                    .isInstanceOf(IOException.class);
            assertThatThrownBy(() -> store.delete(List.of(folder + "a")))
                    .isInstanceOf(IOException.class);
        }
    }
}
