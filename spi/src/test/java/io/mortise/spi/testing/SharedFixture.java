// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * Starts servers once for all tests of a class, and replaces them after a failed test, which may
 * have left them in any state. Register it in a static field, or with the lifecycle {@code
 * PER_CLASS}.
 */
public final class SharedFixture
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    /** Starts the servers in an empty folder. */
    public interface Starter {
        void start(Path folder) throws Exception;
    }

    private final Starter starter;
    private final AutoCloseable stopper;
    private @Nullable Path folder;

    /** Creates the fixture. The stopper also runs after a failed start. */
    public SharedFixture(Starter starter, AutoCloseable stopper) {
        this.starter = starter;
        this.stopper = stopper;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws Exception {
        startIfStopped();
    }

    @Override
    public void beforeEach(ExtensionContext context) throws Exception {
        startIfStopped();
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        if (context.getExecutionException().isPresent()) {
            stop();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws Exception {
        stop();
    }

    private void startIfStopped() throws Exception {
        if (folder == null) {
            folder = Files.createTempDirectory("fixture");
            starter.start(folder);
        }
    }

    private void stop() throws Exception {
        Path used = folder;
        if (used == null) {
            return;
        }
        folder = null;
        stopper.close();
        try (Stream<Path> files = Files.walk(used)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }
}
