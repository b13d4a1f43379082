// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.FileLayer.OpenMode;

import org.apache.felix.framework.FrameworkFactory;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.wiring.FrameworkWiring;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipFile;

/**
 * The OSGi framework that holds the plugins' bundles. It starts when the first bundle is needed.
 * Its cache persists across restarts, so an unchanged bundle is not read again.
 */
final class OsgiFramework implements AutoCloseable {
    private static final long REFRESH_SECONDS = 30;

    /**
     * The name prefix of an empty marker file that exists only after a clean shutdown of the
     * framework; otherwise the cache may hold a partial file. The rest of the name is the
     * fingerprint of the shipped bundles, which may be replaced by different files with the same
     * names.
     */
    private static final String CLOSED = "cache-of-";

    static final String DIRECTORY = "plugins";
    private static final String CACHE = "bundle-cache";

    private final DiskFileLayer data;
    private final SystemExports exports;
    private final BundleInspection inspection;
    private @Nullable Framework framework;
    private String shipped = "none";
    private boolean outdated;

    OsgiFramework(DiskFileLayer data, SystemExports exports) {
        this.data = data;
        this.exports = exports;
        this.inspection = new BundleInspection(exports);
    }

    /** Sets the fingerprint of the shipped bundles. Call it before the first is installed. */
    synchronized void cacheOf(String fingerprint) {
        shipped = fingerprint;
    }

    /** Makes the framework start with an empty cache. Has no effect if it has already started. */
    synchronized void forgetCache() {
        outdated = true;
    }

    /**
     * Installs a bundle or reuses the cached one. That is safe because files below data/ never
     * change, and shipped bundles are unchanged as long as the {@link #cacheOf} fingerprint is.
     *
     * @throws RefusedException if the framework rejects the bundle
     * @throws IOException if the framework cannot start
     */
    synchronized BundleUnit install(BundleStore.VerifiedBundle judged) throws IOException {
        BundleFile file = judged.file();
        BundleContents contents = judged.contents();
        if (framework == null) {
            framework = boot();
        }
        Bundle bundle = framework().getBundleContext().getBundle(file.location());
        try {
            if (bundle == null) {
                bundle = framework().getBundleContext().installBundle(file.location());
            }
        } catch (BundleException refused) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    contents.descriptor().title() + " cannot be installed: " + describe(refused));
        }
        return new BundleUnit(this, bundle, judged, inspection);
    }

    /**
     * Resolves and starts a bundle. Synchronized, because threads that wait for Felix's global lock
     * keep waking each other, which uses a whole core.
     */
    synchronized void start(Bundle bundle) throws BundleException {
        bundle.start(Bundle.START_TRANSIENT);
    }

    /** Whether the bundle is installed. */
    synchronized boolean holds(BundleFile file) {
        return framework != null && framework.getBundleContext().getBundle(file.location()) != null;
    }

    /** Uninstalls all cached bundles whose location is not in the given set. */
    synchronized void retain(Set<String> locations) {
        if (framework == null) {
            forgetCache(); // Clearing the cache avoids starting the framework only for this.
            return;
        }
        for (Bundle bundle : framework().getBundleContext().getBundles()) {
            if (bundle.getBundleId() != 0 && !locations.contains(bundle.getLocation())) {
                uninstall(bundle);
            }
        }
    }

    /** Refreshes the wiring of this bundle. No other is affected, since plugins export nothing. */
    void refresh(Bundle bundle) {
        var done = new CountDownLatch(1);
        framework()
                .adapt(FrameworkWiring.class)
                .refreshBundles(
                        List.of(bundle),
                        event -> {
                            if (event.getType() == FrameworkEvent.PACKAGES_REFRESHED) {
                                done.countDown();
                            }
                        });
        await(done, bundle);
    }

    void uninstall(Bundle bundle) {
        try {
            bundle.uninstall();
        } catch (BundleException failed) {
            throw new IllegalStateException("cannot uninstall " + bundle.getLocation(), failed);
        }
        refresh(bundle);
    }

    /** Stops the framework. All plugins must have been stopped. */
    @Override
    public synchronized void close() {
        if (framework == null) {
            return;
        }
        try {
            framework.stop();
            framework.waitForStop(TimeUnit.SECONDS.toMillis(REFRESH_SECONDS));
            if (hasOnlyWholeJars(CACHE)) {
                data.open(closedMark(), OpenMode.WRITE).close();
            }
        } catch (BundleException | IOException failed) {
            throw new IllegalStateException("the plugin framework did not stop", failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        framework = null;
    }

    /** On a full disk, Felix leaves a nested jar cut off, and never unpacks it again. */
    private boolean hasOnlyWholeJars(String path) throws IOException {
        if (path.endsWith(".jar")) {
            try (var _ = new ZipFile(data.root().resolve(path).toString())) {
                return true;
            } catch (IOException _) {
                return false;
            }
        }
        for (String name : data.list(path)) {
            if (!hasOnlyWholeJars(path + "/" + name)) {
                return false;
            }
        }
        return true;
    }

    private synchronized Framework framework() {
        return Objects.requireNonNull(framework, "the plugin framework is not running");
    }

    private Framework boot() throws IOException {
        Path cache = data.root().resolve(CACHE);
        Map<String, String> settings = new HashMap<>();
        settings.put(Constants.FRAMEWORK_STORAGE, cache.toString());
        settings.put(Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA, exports.header());
        settings.put(Constants.FRAMEWORK_BOOTDELEGATION, exports.bootDelegation());
        settings.put(Constants.FRAMEWORK_BSNVERSION, Constants.FRAMEWORK_BSNVERSION_MULTIPLE);
        settings.put("felix.service.urlhandlers", "false");
        settings.put("felix.log.level", "1");
        // The buffer through which nested jars are copied into the cache.
        settings.put("felix.cache.bufsize", Integer.toString(64 << 10));
        // By default the resolver starts a thread for each core.
        settings.put("felix.resolver.parallelism", "1");
        try {
            if (!takeClosedMark() || outdated) {
                settings.put(
                        Constants.FRAMEWORK_STORAGE_CLEAN,
                        Constants.FRAMEWORK_STORAGE_CLEAN_ONFIRSTINIT);
            }
            Framework booted = new FrameworkFactory().newFramework(settings);
            booted.start();
            return booted;
        } catch (BundleException | IOException failed) {
            throw new IOException(
                    "the plugin framework cannot start with its cache %s: %s. Make the data directory writable for the broker's user; the cache can be deleted safely while the broker is down"
                            .formatted(cache, describe(failed)),
                    failed);
        }
    }

    /** Describes the innermost cause, since Felix's own messages do not say what went wrong. */
    private static String describe(Throwable failure) {
        Throwable cause = failure.getCause();
        if (cause != null) {
            return describe(cause);
        }
        return failure instanceof FileSystemException || failure.getMessage() == null
                ? PlainFailure.text(failure)
                : failure.getMessage();
    }

    private String closedMark() {
        return DIRECTORY + "/" + CLOSED + shipped;
    }

    /** Removes the shutdown marker, and returns true if the cache is valid for these bundles. */
    private boolean takeClosedMark() throws IOException {
        boolean good = data.exists(closedMark());
        for (String name : data.list(DIRECTORY)) {
            if (name.startsWith(CLOSED)) {
                data.delete(DIRECTORY + "/" + name);
            }
        }
        if (good) {
            data.forceDirectory(DIRECTORY);
        }
        return good;
    }

    private static void await(CountDownLatch done, Bundle bundle) {
        try {
            if (!done.await(REFRESH_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException(
                        "the refresh of bundle "
                                + bundle.getLocation()
                                + " did not finish within "
                                + REFRESH_SECONDS
                                + " s");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
