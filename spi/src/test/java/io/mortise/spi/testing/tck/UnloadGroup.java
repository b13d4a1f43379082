// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.tck;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.storage.LogConfig;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.storage.StorageEngineProvider;
import io.mortise.spi.testing.EngineHarness;
import io.mortise.spi.testing.HeapDump;
import io.mortise.spi.testing.SimulatedFileLayer;
import io.mortise.spi.testing.TestBatches;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Tests that the class loader of a closed engine can be garbage collected. */
abstract class UnloadGroup extends Group {
    private static final int LOOKS = 20;

    UnloadGroup(LogStorageTck kit) {
        super(kit);
    }

    @BeforeEach
    void needsSimulatedFiles() {
        requireSimulatedFiles();
    }

    /**
     * Loads a separate copy of the engine's packages, and delegates other classes to its parent.
     */
    private static final class Loader extends ClassLoader {
        private final String own;

        Loader(Class<?> provider) {
            super(provider.getClassLoader());
            own = provider.getPackageName() + ".";
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                if (loaded == null && name.startsWith(own)) {
                    loaded = ownOrNull(name);
                }
                return loaded != null ? loaded : super.loadClass(name, resolve);
            }
        }

        private @Nullable Class<?> ownOrNull(String name) {
            // The parent may be a bundle's loader, whose code source is not a readable URL.
            try (InputStream in =
                    getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (in == null) {
                    return null;
                }
                byte[] bytes = in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        }
    }

    @Test
    void itsClassLoaderCanGo() throws Exception {
        onThreadOfItsOwn(this::useOnce);
        assertThat(pathToLoader())
                .as("reference path that keeps the class loader of the closed engine alive")
                .isNull();
    }

    /**
     * Returns the reference path that keeps the class loader alive, or null if there is none.
     * Retries while the root is a JNI global, because the JIT compiler holds such references to the
     * classes that it is compiling.
     */
    private static @Nullable String pathToLoader() throws Exception {
        String path = HeapDump.pathToObjectOf(Loader.class.getName());
        for (int i = 0; i < LOOKS && path != null && path.startsWith("JNI global"); i++) {
            TimeUnit.SECONDS.sleep(1);
            path = HeapDump.pathToObjectOf(Loader.class.getName());
        }
        return path;
    }

    /**
     * Runs the work on a new thread, so that thread locals left by libraries end with the thread.
     */
    private static void onThreadOfItsOwn(Callable<Boolean> work) throws Exception {
        var task = new FutureTask<>(work);
        var thread = new Thread(task);
        thread.start();
        thread.join();
        assertThat(task.get()).isTrue();
    }

    private boolean useOnce() throws Exception {
        Class<?> provider = kit.provider().getClass();
        var loader = new Loader(provider);
        Class<?> again = loader.loadClass(provider.getName());
        assertThat(again.getClassLoader()).isSameAs(loader);
        var constructor = again.getDeclaredConstructor();
        constructor.setAccessible(true);
        use((StorageEngineProvider) constructor.newInstance());
        return true;
    }

    private void use(StorageEngineProvider provider) throws IOException {
        var harness = new EngineHarness(provider, kit.settings(), 1, new SimulatedFileLayer(1));
        for (int i = 0; i < 2; i++) {
            try (StorageEngine engine = harness.open()) {
                LogStorage log =
                        engine.openLog(
                                TestEnvironment.id(1),
                                EPOCH,
                                new LogConfig(strongest(), 10_000, 0));
                TestBatches.append(log, EPOCH, 1, 50_000, 1);
                engine.flush();
                engine.force();
                harness.scheduler().runReady();
                try (LogSlice slice = log.read(log.startOffset(), Long.MAX_VALUE, 1)) {
                    assertThat(slice.sizeInBytes()).isPositive();
                }
            }
        }
    }
}
