// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.testing.bundle;

import io.mortise.kernel.plugin.StandaloneBundle;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.function.Supplier;

/**
 * A JUnit extension that loads a plugin from its bundle inside Felix, so that a kit finds the
 * libraries and classes that only the test's class path has. Each test runs with the bundle's
 * context class loader.
 *
 * <pre>{@code
 * class MyEngineIT extends LogStorageTck {
 *     @RegisterExtension static final PluginBundle BUNDLE = PluginBundle.packaged();
 *
 *     @Override
 *     protected StorageEngineProvider provider() {
 *         return BUNDLE.provider(StorageEngineProvider.class);
 *     }
 * }
 * }</pre>
 *
 * <p>The bundle's classes differ from those of the same name on the test's class path, so use its
 * objects only through the SPI.
 */
public final class PluginBundle
        implements BeforeAllCallback, AfterAllCallback, BeforeEachCallback, AfterEachCallback {
    private static final String PROPERTY = "plugin.bundle";

    private final Supplier<Path> jar;
    private final Namespace namespace = Namespace.create(this);
    private volatile @Nullable Opened opened;

    /** The open bundle, and the test class that closes it; nested classes share it. */
    private record Opened(StandaloneBundle bundle, Path cache, String ownerId) {}

    private PluginBundle(Supplier<Path> jar) {
        this.jar = jar;
    }

    /** Returns the extension for the jar that the system property {@code plugin.bundle} names. */
    public static PluginBundle packaged() {
        return new PluginBundle(PluginBundle::packagedJar);
    }

    /** Returns the extension for a jar. */
    public static PluginBundle of(Path jar) {
        return new PluginBundle(() -> jar);
    }

    static Path packagedJar() {
        String path = System.getProperty(PROPERTY);
        if (path == null) {
            throw new IllegalStateException(
                    "the system property "
                            + PROPERTY
                            + " must name the plugin's jar: run mvn verify");
        }
        return Path.of(path);
    }

    /** Returns a new instance of the bundle's first provider of an SPI interface. */
    public <P> P provider(Class<P> service) {
        ClassLoader loader = opened().bundle().loader();
        return ServiceLoader.load(service, loader).stream()
                .filter(it -> loader.equals(it.type().getClassLoader()))
                .findFirst()
                .orElseThrow(
                        () ->
                                new IllegalArgumentException(
                                        jar.get() + " has no provider of " + service.getName()))
                .get();
    }

    private Opened opened() {
        return Objects.requireNonNull(
                opened, "register PluginBundle in a static field with @RegisterExtension");
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        if (opened != null) {
            return;
        }
        Path cache = Files.createTempDirectory("mortise-bundle");
        try {
            opened =
                    new Opened(
                            StandaloneBundle.open(jar.get(), cache), cache, context.getUniqueId());
        } catch (IOException | RuntimeException failed) {
            delete(cache);
            throw failed;
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        Thread thread = Thread.currentThread();
        context.getStore(namespace)
                .put(Previous.class, new Previous(thread.getContextClassLoader()));
        thread.setContextClassLoader(opened().bundle().loader());
    }

    /** Keeps JUnit from closing a class loader in its store. */
    private record Previous(@Nullable ClassLoader loader) {}

    @Override
    public void afterEach(ExtensionContext context) {
        Previous previous = context.getStore(namespace).remove(Previous.class, Previous.class);
        if (previous != null) {
            Thread.currentThread().setContextClassLoader(previous.loader());
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        Opened closing = opened;
        if (closing != null && closing.ownerId().equals(context.getUniqueId())) {
            opened = null;
            try {
                closing.bundle().close();
            } finally {
                delete(closing.cache());
            }
        }
    }

    private static void delete(Path directory) throws IOException {
        try (var paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
