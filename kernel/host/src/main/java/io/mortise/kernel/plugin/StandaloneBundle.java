// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * A bundle in an OSGi framework of its own, without a broker. Its classes see the same packages and
 * JDBC drivers as in a broker. The test kits load providers from it.
 */
public final class StandaloneBundle implements AutoCloseable {
    private static final ClassLoader KERNEL = StandaloneBundle.class.getClassLoader();

    private final OsgiFramework framework;
    private final ClassLoader loader;
    private final String title;

    private StandaloneBundle(OsgiFramework framework, BundleUnit unit) {
        this.framework = framework;
        this.loader = unit.open();
        this.title = unit.descriptor().title();
        JdbcDrivers.register(loader, title);
    }

    /**
     * Verifies and resolves a bundle.
     *
     * @param cache an empty directory for the framework's files
     * @throws RefusedException if a broker would not install the bundle
     */
    public static StandaloneBundle open(Path jar, Path cache) throws IOException {
        Path absolute = jar.toAbsolutePath();
        Path folder = Objects.requireNonNull(absolute.getParent());
        var file =
                new BundleFile(
                        new DiskFileLayer(folder), folder, folder.relativize(absolute).toString());
        verify(file);
        var files = new DiskFileLayer(cache);
        files.createDirectories(OsgiFramework.DIRECTORY);
        var framework = new OsgiFramework(files, SystemExports.of(KERNEL));
        try {
            return new StandaloneBundle(
                    framework,
                    framework.install(new BundleStore.VerifiedBundle(file, Origin.UNKNOWN)));
        } catch (IOException | RuntimeException failed) {
            framework.close();
            throw failed;
        }
    }

    /** Throws a {@link RefusedException} if a broker would not install the bundle. */
    static void verify(BundleFile file) {
        SystemExports exports = SystemExports.of(KERNEL);
        List<String> faults =
                new BundleVerification(new BundleInspection(exports), exports, KERNEL).faults(file);
        if (!faults.isEmpty()) {
            throw new RefusedException(Reason.INVALID_REQUEST, String.join("; ", faults));
        }
    }

    /** Returns the bundle's class loader. */
    public ClassLoader loader() {
        return loader;
    }

    @Override
    public void close() {
        JdbcDrivers.deregister(loader, title);
        framework.close();
    }
}
