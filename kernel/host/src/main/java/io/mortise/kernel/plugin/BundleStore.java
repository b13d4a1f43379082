// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.PluginEntry;
import io.mortise.kernel.metadata.PluginEntry.DesiredState;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Manages the bundle files: those shipped with the broker, and those that operators installed in
 * {@code data/plugins}. The metadata determines which of them are in use. A file is durable before
 * the metadata refers to its hash, and is deleted only after the metadata no longer does, so a
 * crash leaves at most an unused file.
 *
 * <p>An installed plugin that came with an earlier release runs in the version of this release,
 * unless it is pinned. That is decided at each start, and changes neither the metadata nor the
 * installed file, so an operator can go back to that file.
 */
public final class BundleStore implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BundleStore.class);
    private static final String DIRECTORY = "plugins";

    /** The name prefix of uploaded files that have not been accepted yet. */
    static final String UPLOAD = "upload-";

    /** The name prefix of uploads that are copies of shipped bundles, requested by their id. */
    private static final String UPLOAD_BY_ID = UPLOAD + "shipped-";

    private final DiskFileLayer data;
    private final @Nullable DiskFileLayer shipped;
    private final SystemExports exports;
    private final PluginCatalog catalog;
    private final PreviousVersions previous;
    private final BundleTrust trust;
    private final OsgiFramework space;
    private final AtomicLong uploads;

    /** The bundle that the active node of a cluster is about to install, or null. */
    private volatile @Nullable PluginEntry staged;

    /** The ids of the plugins that are present without having been installed. */
    private final Set<String> delivered = ConcurrentHashMap.newKeySet();

    /** The shipped bundles that run without having been installed, by plugin id. */
    private final Map<String, VerifiedBundle> standard = new ConcurrentHashMap<>();

    /** The installed versions in whose place a shipped bundle runs, by plugin id. */
    private final Map<String, String> replaced = new ConcurrentHashMap<>();

    /**
     * Creates the store and deletes leftover uploads.
     *
     * @param data the broker's data directory
     * @param shipped the directory of the bundles shipped with the broker, or null
     * @param metadata records which plugins were installed, stopped and removed
     * @param trust verifies bundles that operators install; shipped bundles are always trusted
     * @param seed the first number for upload file names, which must increase with each start
     */
    public BundleStore(
            DiskFileLayer data,
            @Nullable DiskFileLayer shipped,
            SystemExports exports,
            Metadata metadata,
            BundleTrust trust,
            long seed)
            throws IOException {
        this.data = data;
        this.shipped = shipped;
        this.exports = exports;
        this.catalog = new PluginCatalog(metadata);
        this.previous = new PreviousVersions(data, catalog);
        this.trust = trust;
        this.space = new OsgiFramework(data, exports);
        this.uploads = new AtomicLong(seed);
        data.createDirectories(DIRECTORY);
        dropLeftovers();
    }

    PluginCatalog catalog() {
        return catalog;
    }

    PreviousVersions previous() {
        return previous;
    }

    SystemExports exports() {
        return exports;
    }

    /** Returns the path for a temporary heap dump. */
    Path heapDump() {
        return data.root().resolve(DIRECTORY).resolve("doctor.hprof");
    }

    /**
     * Installs every bundle in use in the framework and returns the units. Shipped files that are
     * not valid bundles are logged and skipped.
     */
    List<PluginUnit> units() throws IOException {
        var wanted = new TreeMap<String, VerifiedBundle>();
        var absent = new ArrayList<PluginUnit>();
        if (shipped != null) {
            for (String name : shipped.list("")) {
                addShipped(name, wanted);
            }
        }
        delivered.addAll(wanted.keySet());
        standard.putAll(wanted);
        for (PluginEntry entry : catalog.entries()) {
            override(entry, wanted, absent);
        }
        var outsideData = new TreeMap<>(wanted);
        outsideData.keySet().retainAll(replaced.keySet());
        outsideData.putAll(standard);
        space.cacheOf(fingerprint(outsideData));
        absent.addAll(installAll(wanted));
        return absent;
    }

    /** Returns the optional bundles that are shipped with the broker and can be installed. */
    OfferedBundles offered() {
        return trust.offered();
    }

    /** Returns the standard or optional bundle of a plugin, or null if none is shipped. */
    private @Nullable VerifiedBundle shippedBundle(String id) {
        VerifiedBundle bundle = standard.get(id);
        return bundle != null ? bundle : optionalBundle(id);
    }

    /**
     * Refuses to replace the broker's own version of a plugin with an older one while it has
     * connectors.
     */
    void refuseDowngrade(PluginDescriptor running, PluginDescriptor next) {
        if (PluginPlan.compare(next.version(), running.version()) >= 0
                || !catalog.hasConnectors(running.id())) {
            return;
        }
        VerifiedBundle own = shippedBundle(running.id());
        if (own != null && own.contents().descriptor().version().equals(running.version())) {
            throw new RefusedException(
                    Reason.IN_USE,
                    "%s may not understand the positions that %s has stored, and its connectors would then copy their data again; to accept that, stop the plugin first"
                            .formatted(next.title(), running.version()));
        }
    }

    private @Nullable VerifiedBundle optionalBundle(String id) {
        BundleFile file = offered().findOrNull(id);
        try {
            return file == null ? null : new VerifiedBundle(file, Origin.SHIPPED);
        } catch (RefusedException damaged) {
            LOG.debug("Ignoring the optional bundle of {}", id, damaged);
            return null;
        }
    }

    /**
     * Compares a plugin with the shipped one.
     *
     * @param loaded the version that the host has loaded
     */
    PluginVersions versions(String id, String loaded) {
        PluginEntry entry = catalog.entry(id);
        // The entry has a later version if an upgrade waits for a restart.
        List<String> present =
                entry == null || entry.hash().isEmpty()
                        ? List.of(loaded)
                        : List.of(loaded, entry.version());
        // Operators may copy optional bundles to the standard ones.
        String available =
                Stream.concat(
                                Stream.ofNullable(standard.get(id)),
                                Stream.ofNullable(optionalBundle(id)))
                        .map(bundle -> bundle.contents().descriptor().version())
                        .filter(
                                it ->
                                        present.stream()
                                                .allMatch(own -> PluginPlan.compare(it, own) > 0))
                        .max(PluginPlan::compare)
                        .orElse(null);
        return new PluginVersions(entry != null && entry.pinned(), available, replaced.get(id));
    }

    /** Records a plugin that is shipped with the broker, but not as a bundle. */
    void delivered(String id) {
        delivered.add(id);
    }

    /** A bundle file with its contents and verified origin. */
    record VerifiedBundle(BundleFile file, BundleContents contents, Origin origin) {
        /**
         * Reads the bundle's contents.
         *
         * @throws RefusedException if the file is not a plugin
         */
        VerifiedBundle(BundleFile file, Origin origin) {
            this(file, file.contents(), origin);
        }
    }

    /**
     * Streams an uploaded bundle to a temporary file.
     *
     * @param signature the 64-byte signature, or null
     */
    BundleFile receive(InputStream bundle, byte @Nullable [] signature) throws IOException {
        BundleFile received = write(UPLOAD, bundle);
        if (signature != null) {
            received.sign(signature);
        }
        return received;
    }

    /**
     * Copies a shipped bundle to a temporary file.
     *
     * @throws RefusedException if no shipped bundle has this id
     */
    BundleFile receiveShipped(String id) throws IOException {
        VerifiedBundle bundle = standard.get(id);
        try (InputStream bytes = (bundle != null ? bundle.file() : offered().find(id)).stream()) {
            return write(UPLOAD_BY_ID, bytes);
        }
    }

    /**
     * Copies a plugin's previous jar to a temporary file, or the shipped bundle that has succeeded
     * it since.
     *
     * @throws RefusedException if the copy is missing or modified
     */
    BundleFile receivePrevious(PluginEntry entry) throws IOException {
        BundleFile jar = previous.jar(entry.id());
        if (!data.exists(jar.name()) || !jar.hash().equals(entry.hash())) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    "data/%s is missing or has been modified: use 'mortise plugin upgrade FILE' with the jar of version %s"
                            .formatted(jar.name(), entry.version()));
        }
        if (successor(entry, jar) != null) {
            return receiveShipped(entry.id());
        }
        BundleFile received;
        try (InputStream bytes = jar.stream()) {
            received = write(entry.pinned() ? UPLOAD : UPLOAD_BY_ID, bytes);
        }
        byte[] signature = jar.signature();
        if (signature != null) {
            received.sign(signature);
        }
        return received;
    }

    /**
     * Installs a plugin's previous jar in the OSGi framework. The metadata is not changed.
     *
     * @throws RefusedException if the jar is missing, modified or no longer trusted
     */
    BundleUnit loadPrevious(PluginEntry entry) throws IOException {
        if (!isIntact(entry)) {
            keep(receivePrevious(entry), entry);
        }
        return space.install(verified(entry));
    }

    private BundleFile write(String prefix, InputStream bundle) throws IOException {
        String name = DIRECTORY + "/" + prefix + uploads.incrementAndGet() + ".jar";
        BundleFile.write(data, name, bundle);
        return new BundleFile(data, data.root(), name);
    }

    /**
     * Verifies and returns the origin of an uploaded bundle.
     *
     * @throws RefusedException if the bundle is not trusted
     */
    Origin origin(BundleFile received) throws IOException {
        for (VerifiedBundle bundle : standard.values()) {
            if (bundle.file().isIdenticalTo(received)) {
                return Origin.SHIPPED;
            }
        }
        return trust.origin(received);
    }

    void discard(BundleFile received) throws IOException {
        received.delete();
    }

    /** Durably renames an uploaded bundle to its final name. The metadata is not changed yet. */
    StoredBundle keep(BundleFile received, PluginDescriptor descriptor, Origin origin)
            throws IOException {
        String hash = received.hash();
        BundleFile kept = rename(received, stem(descriptor, hash));
        boolean pinned = !received.shortName().startsWith(UPLOAD_BY_ID);
        return new StoredBundle(new VerifiedBundle(kept, origin), descriptor, hash, pinned);
    }

    /** Durably renames a bundle that was fetched from another node to its final name. */
    BundleFile keep(BundleFile received, PluginEntry entry) throws IOException {
        return rename(received, stem(entry.id(), entry.version(), entry.hash()));
    }

    private BundleFile rename(BundleFile received, String stem) throws IOException {
        String number = received.name().replaceAll("[^0-9]", "");
        BundleFile kept = received.renamed("%s/%s-%s.jar".formatted(DIRECTORY, stem, number));
        data.forceDirectory(DIRECTORY);
        return kept;
    }

    /** A bundle below data/plugins. */
    record StoredBundle(
            VerifiedBundle bundle, PluginDescriptor descriptor, String hash, boolean pinned) {}

    /** Installs a stored bundle in the OSGi framework. */
    BundleUnit load(StoredBundle kept) throws IOException {
        return load(kept.bundle());
    }

    BundleUnit load(VerifiedBundle bundle) throws IOException {
        return space.install(bundle);
    }

    /**
     * Records the bundle in the metadata, so that it is used from the next start at the latest.
     *
     * @throws RefusedException if the metadata change fails
     */
    void adopt(StoredBundle kept) {
        catalog.put(entry(kept));
        replaced.remove(kept.descriptor().id());
    }

    PluginEntry entry(StoredBundle kept) {
        boolean stopped = catalog.wanted(kept.descriptor().id()) == DesiredState.STOPPED;
        return new PluginEntry(
                kept.descriptor().id(),
                kept.descriptor().kind().text(),
                kept.descriptor().version(),
                kept.hash(),
                stopped ? DesiredState.STOPPED : DesiredState.ACTIVE,
                kept.pinned());
    }

    /** Keeps the file of one entry that is not committed yet. */
    void spare(PluginEntry entry) {
        staged = entry;
    }

    private List<PluginEntry> neededEntries() {
        return Stream.concat(catalog.entries().stream(), Stream.ofNullable(staged)).toList();
    }

    private List<BundleFile> filesOf(PluginEntry entry) throws IOException {
        return bundles().stream().filter(it -> isOf(entry, it)).sorted().map(this::bundle).toList();
    }

    /** Returns the newest file of an installed or staged bundle without verifying it, or null. */
    @Nullable BundleFile fileWith(String hash) throws IOException {
        for (PluginEntry entry : neededEntries()) {
            List<BundleFile> files = entry.hash().equals(hash) ? filesOf(entry) : List.of();
            if (!files.isEmpty()) {
                return files.getLast();
            }
        }
        return null;
    }

    /** Returns true if an entry needs no file, or a file has its hash. */
    boolean isIntact(PluginEntry entry) throws IOException {
        for (BundleFile file : filesOf(entry)) {
            if (file.hash().equals(entry.hash())) {
                return true;
            }
        }
        return entry.hash().isEmpty();
    }

    /** Returns the bundle that would run for an entry, or throws a {@link RefusedException}. */
    VerifiedBundle verified(PluginEntry entry) throws IOException {
        Map<String, VerifiedBundle> found = new TreeMap<>();
        String fault = find(entry, found);
        if (fault != null) {
            throw new RefusedException(Reason.INVALID_REQUEST, fault);
        }
        return requireNonNull(found.get(entry.id()));
    }

    /**
     * Like {@link #units}, for one plugin whose entry has changed. Returns null if it is not
     * installed.
     */
    @Nullable PluginUnit unit(String id, @Nullable PluginEntry entry) throws IOException {
        Map<String, VerifiedBundle> wanted = new TreeMap<>(standard);
        List<PluginUnit> absent = new ArrayList<>();
        replaced.remove(id);
        if (entry != null) {
            if (entry.equals(staged)) {
                staged = null;
            }
            override(entry, wanted, absent);
        }
        VerifiedBundle bundle = wanted.get(id);
        return bundle != null ? space.install(bundle) : absent.stream().findFirst().orElse(null);
    }

    /**
     * Records the desired state of a plugin in the metadata.
     *
     * @throws RefusedException if the metadata change fails
     */
    void setDesiredState(PluginDescriptor descriptor, DesiredState wanted) {
        PluginEntry entry = catalog.entry(descriptor.id());
        catalog.put(
                entry == null
                        ? PluginEntry.shipped(descriptor.id(), descriptor.kind().text(), wanted)
                        : entry.withWanted(wanted));
    }

    DesiredState wanted(String id) {
        return catalog.wanted(id);
    }

    /**
     * Records in the metadata that a plugin is uninstalled, even if it is shipped with the broker.
     *
     * @throws RefusedException if the metadata change fails
     */
    void forget(PluginDescriptor descriptor) {
        String id = descriptor.id();
        if (delivered.contains(id)) {
            catalog.put(PluginEntry.shipped(id, descriptor.kind().text(), DesiredState.REMOVED));
        } else {
            catalog.remove(id);
        }
        previous.forget(id);
        replaced.remove(id);
    }

    /**
     * Deletes unused bundles. Call it only while the metadata is current, because a node with stale
     * metadata would delete bundles that were installed since.
     */
    void deleteUnusedBundles() {
        try {
            List<String> names = bundles();
            var unused =
                    new ArrayList<>(names.stream().filter(it -> !space.holds(bundle(it))).toList());
            for (PluginEntry entry : neededEntries()) {
                List<String> counting = names.stream().filter(it -> isOf(entry, it)).toList();
                if (unused.containsAll(counting)) {
                    unused.removeAll(counting); // It is used from the next start on.
                }
            }
            unused.forEach(this::drop);
            dropLoneSignatures();
        } catch (IOException stay) {
            LOG.warn(
                    "Could not list data/plugins, so unused bundles are not deleted: {}",
                    stay.toString());
        }
    }

    /** Deletes signature files that have no jar, which a crash can leave behind. */
    private void dropLoneSignatures() throws IOException {
        for (String name : data.list(DIRECTORY)) {
            if (name.endsWith(".jar.sig")
                    && !name.startsWith(UPLOAD)
                    && !data.exists(bundle(name).name().replaceFirst("\\.sig$", ""))) {
                drop(name);
            }
        }
    }

    private List<String> bundles() throws IOException {
        return data.list(DIRECTORY).stream()
                .filter(name -> name.endsWith(".jar") && !name.startsWith(UPLOAD))
                .toList();
    }

    private BundleFile bundle(String name) {
        return new BundleFile(data, data.root(), DIRECTORY + "/" + name);
    }

    @Override
    public void close() {
        space.close();
    }

    private void addShipped(String name, Map<String, VerifiedBundle> wanted) {
        if (!name.endsWith(".jar") || shipped == null) {
            return;
        }
        var file = new BundleFile(shipped, shipped.root(), name);
        try {
            var bundle = new VerifiedBundle(file, Origin.SHIPPED);
            wanted.put(bundle.contents().descriptor().id(), bundle);
        } catch (RefusedException refused) {
            LOG.error("{}", refused.refusal().message());
        }
    }

    private static String fingerprint(Map<String, VerifiedBundle> bundles) throws IOException {
        var all = new StringBuilder();
        for (VerifiedBundle bundle : bundles.values()) {
            BundleFile file = bundle.file();
            all.append(file.location()).append(' ').append(file.identity()).append('\n');
        }
        return BundleFile.crc(all.toString());
    }

    private void override(
            PluginEntry entry, Map<String, VerifiedBundle> wanted, List<PluginUnit> absent)
            throws IOException {
        if (entry.wanted() == DesiredState.REMOVED) {
            wanted.remove(entry.id());
        } else if (!entry.hash().isEmpty()) {
            wanted.remove(entry.id());
            String fault = find(entry, wanted);
            if (fault != null) {
                space.forgetCache(); // Avoids Felix's unhelpful error about the missing file.
                absent.add(AbsentUnit.of(entry, fault));
            }
        }
    }

    /** Adds the entry's bundle to {@code wanted} and returns null, or returns why it cannot. */
    private @Nullable String find(PluginEntry entry, Map<String, VerifiedBundle> wanted)
            throws IOException {
        String fault = "data/plugins holds no bundle with the hash " + entry.hash();
        for (String name : bundles()) {
            if (isOf(entry, name)) {
                BundleFile file = bundle(name);
                String found = file.hash();
                if (found.equals(entry.hash())) {
                    return judge(entry, file, wanted);
                }
                fault =
                        "data/%s has the hash %s, but was installed with the hash %s: the file has been modified"
                                .formatted(file.name(), found, entry.hash());
            }
        }
        return fault;
    }

    /**
     * Adds the successor of an unchanged bundle to {@code wanted}, or else the bundle itself if it
     * is still trusted. Returns the error or null.
     */
    private @Nullable String judge(
            PluginEntry entry, BundleFile file, Map<String, VerifiedBundle> wanted)
            throws IOException {
        try {
            VerifiedBundle successor = successor(entry, file);
            if (successor == null) {
                wanted.put(entry.id(), new VerifiedBundle(file, origin(file)));
            } else {
                wanted.put(entry.id(), successor);
                replaced.put(entry.id(), entry.version());
                LOG.info(
                        "{}, which came with this broker, replaces the installed version {}, whose"
                                + " file stays as {} in the data directory",
                        successor.contents().descriptor().title(),
                        entry.version(),
                        file.name());
            }
            return null;
        } catch (RefusedException distrusted) {
            return distrusted.refusal().message();
        }
    }

    /** Returns the shipped bundle that runs in the place of an installed one, or null. */
    private @Nullable VerifiedBundle successor(PluginEntry entry, BundleFile installed)
            throws IOException {
        VerifiedBundle candidate = shippedBundle(entry.id());
        // No release signs its own bundles.
        if (candidate == null || entry.pinned() || installed.signature() != null) {
            return null;
        }
        return BundleSuccession.succeeds(candidate.contents(), installed.contents())
                        && !candidate.file().isIdenticalTo(installed)
                ? candidate
                : null;
    }

    private List<PluginUnit> installAll(Map<String, VerifiedBundle> wanted) throws IOException {
        var units = new ArrayList<PluginUnit>();
        var locations = new HashSet<String>();
        for (VerifiedBundle bundle : wanted.values()) {
            locations.add(bundle.file().location());
            try {
                units.add(space.install(bundle));
            } catch (RefusedException refused) {
                String fault = refused.refusal().message();
                units.add(new AbsentUnit(bundle.contents().descriptor(), bundle.origin(), fault));
            }
        }
        space.retain(locations);
        return units;
    }

    private static String stem(PluginDescriptor descriptor, String hash) {
        return stem(descriptor.id(), descriptor.version(), hash);
    }

    /** Builds a file name from a prefix of the hash. The full hash is verified separately. */
    private static String stem(String id, String version, String hash) {
        String digits = hash.substring(hash.indexOf(':') + 1);
        return "%s-%s-%s"
                .formatted(
                        id,
                        version.replaceAll("[^A-Za-z0-9.-]", "_"),
                        digits.substring(0, Math.min(16, digits.length())));
    }

    private static boolean isOf(PluginEntry entry, String name) {
        String stem = stem(entry.id(), entry.version(), entry.hash()) + "-";
        return !entry.hash().isEmpty()
                && name.startsWith(stem)
                && name.substring(stem.length()).matches("[0-9]+\\.jar");
    }

    private void drop(String name) {
        try {
            bundle(name).delete();
        } catch (IOException stays) {
            LOG.warn("Could not delete the unused file data/plugins/{}: {}", name, stays);
        }
    }

    /** Deletes the uploads and heap dumps of an earlier process. */
    private void dropLeftovers() throws IOException {
        for (String name : data.list(DIRECTORY)) {
            if (name.startsWith(UPLOAD) || name.endsWith(".hprof")) {
                drop(name);
            }
        }
    }
}
