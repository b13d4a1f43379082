// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.plugin;

import io.mortise.drivers.InstalledJar;

import org.apache.kafka.connect.connector.Connector;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.math.BigInteger;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The folders that contain Kafka Connect plugins, each of which is a folder of jars, an archive of
 * jars, a single jar or a list of {@linkplain InstalledJar installed jars}. The folders are scanned
 * whenever the connectors are listed, so changes need no restart. Thread-safe.
 */
public final class PluginFolders implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PluginFolders.class);

    private static final Pattern NUMBER = Pattern.compile("[0-9]+");

    private final List<Path> folders;
    private final Path unpacked;
    private final ClassLoader host;
    private final Map<Path, Place> places = new TreeMap<>();
    private long copies;

    /**
     * The result of loading one entry of a plugin folder.
     *
     * @param mark a fingerprint that changes when the entry's files change
     * @param plugin null if the entry is not a valid plugin, which has already been logged
     */
    private record Place(String mark, @Nullable ConnectPlugin plugin) {}

    /** A connector class and the plugin that contains it. */
    public record Found(ConnectPlugin plugin, Class<? extends Connector> type) {
        /** Returns the version that the connector reports, or an empty string if there is none. */
        public String version() {
            try {
                return plugin.call(
                        () -> Objects.toString(type.getConstructor().newInstance().version(), ""));
            } catch (Exception | LinkageError broken) {
                return "";
            }
        }

        /** Returns the numeric parts of the version, so that 3.10 compares as later than 3.9. */
        private BigInteger[] numbers() {
            return NUMBER.matcher(version())
                    .results()
                    .map(it -> new BigInteger(it.group()))
                    .toArray(BigInteger[]::new);
        }
    }

    /**
     * Creates an instance for the given folders.
     *
     * @param unpacked the directory into which the plugins' jars are copied; files that earlier
     *     processes left there are deleted
     * @param host the loader of the classes that all plugins share
     */
    public PluginFolders(List<Path> folders, Path unpacked, ClassLoader host) throws IOException {
        this.folders = List.copyOf(folders);
        this.unpacked = ownFolder(unpacked);
        this.host = host;
    }

    /**
     * Creates a directory for this instance, because the old and the new version of the host run
     * side by side during an upgrade. Deletes the directories of earlier processes.
     */
    private static Path ownFolder(Path shared) throws IOException {
        String process = ManagementFactory.getRuntimeMXBean().getStartTime() + "-";
        for (Path left : below(Files.createDirectories(shared))) {
            if (!left.getFileName().toString().startsWith(process)) {
                delete(left);
            }
        }
        return Files.createTempDirectory(shared, process);
    }

    /** Scans the folders and returns the latest version of each connector class. */
    public synchronized List<Found> connectors() {
        scan();
        Map<String, Found> found = new LinkedHashMap<>();
        for (ConnectPlugin plugin : plugins()) {
            for (Class<? extends Connector> type : plugin.connectors()) {
                found.merge(type.getName(), new Found(plugin, type), PluginFolders::later);
            }
        }
        return List.copyOf(found.values());
    }

    private static Found later(Found one, Found other) {
        return Arrays.compare(one.numbers(), other.numbers()) < 0 ? other : one;
    }

    /** Returns all versions of a connector class as of the last scan. */
    public List<Found> versions(String name) {
        return plugins().stream()
                .flatMap(
                        plugin -> plugin.connectors().stream().map(type -> new Found(plugin, type)))
                .filter(it -> it.type().getName().equals(name))
                .toList();
    }

    /** Returns all plugins as of the last scan. */
    public synchronized List<ConnectPlugin> plugins() {
        return places.values().stream()
                .map(Place::plugin)
                .<ConnectPlugin>mapMulti(
                        (plugin, out) -> {
                            if (plugin != null) {
                                out.accept(plugin);
                            }
                        })
                .toList();
    }

    private void scan() {
        Set<Path> present = new HashSet<>();
        for (Path folder : folders) {
            for (Path file : below(folder)) {
                present.add(file);
                scan(file);
            }
        }
        for (Path gone : places.keySet().stream().filter(it -> !present.contains(it)).toList()) {
            retire(places.remove(gone));
        }
    }

    private static List<Path> below(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(it -> !it.getFileName().toString().startsWith("."))
                    .sorted()
                    .toList();
        } catch (IOException absent) {
            LOG.debug("No plugins below {}: {}", folder, absent.toString());
            return List.of();
        }
    }

    private void scan(Path file) {
        Place known = places.get(file);
        try {
            String mark = mark(file);
            if (known == null || !known.mark.equals(mark)) {
                places.put(file, new Place(mark, null)); // so that a failure is logged once
                retire(known);
                places.put(file, new Place(mark, open(file)));
            }
        } catch (IOException | RuntimeException | LinkageError broken) {
            LOG.warn(
                    "{} is not a valid Kafka Connect plugin and is ignored: {}",
                    file,
                    broken.toString());
        }
    }

    private static void retire(@Nullable Place place) {
        if (place != null && place.plugin != null) {
            place.plugin.retire();
        }
    }

    /**
     * Loads a plugin from copies of its jars, because overwriting a jar in place would break
     * running connectors.
     */
    private ConnectPlugin open(Path file) throws IOException {
        Path copy = unpacked.resolve(Long.toString(copies++));
        try {
            copyJars(file, copy);
            ConnectPlugin plugin =
                    ConnectPlugin.open(
                            file.getFileName().toString(), jars(copy), host, () -> discard(copy));
            LOG.info("{} has the connectors {}", file, names(plugin));
            return plugin;
        } catch (IOException | RuntimeException failed) {
            discard(copy);
            throw failed;
        }
    }

    private static void copyJars(Path file, Path into) throws IOException {
        if (Archive.isArchive(file)) {
            Archive.unpack(file, into);
            return;
        } else if (InstalledJar.isList(file)) {
            copyInstalled(InstalledJar.readList(file), Files.createDirectories(into));
            return;
        }
        List<Path> jars = jars(file);
        if (jars.isEmpty()) {
            throw new IOException("no jar was found");
        }
        for (Path jar : jars) {
            Path copy = into.resolve(file.getFileName()).resolve(file.relativize(jar));
            Files.createDirectories(copy.getParent());
            Files.copy(jar, copy);
        }
    }

    /** Verifies the copies, and numbers them so that they keep their order. */
    private static void copyInstalled(List<InstalledJar> jars, Path into) throws IOException {
        for (int i = 0; i < jars.size(); i++) {
            Path copy = into.resolve(String.format(Locale.ROOT, "%04d.jar", i));
            try (OutputStream bytes = Files.newOutputStream(copy)) {
                jars.get(i).copyTo(bytes);
            }
        }
    }

    private static void discard(Path copy) {
        try {
            delete(copy);
        } catch (IOException failed) {
            LOG.warn("Cannot delete {}; retrying at the next start: {}", copy, failed.toString());
        }
    }

    private static List<String> names(ConnectPlugin plugin) {
        return plugin.connectors().stream().map(Class::getName).toList();
    }

    private static List<Path> jars(Path place) throws IOException {
        try (Stream<Path> files = Files.walk(place, FileVisitOption.FOLLOW_LINKS)) {
            return files.filter(it -> it.toString().toLowerCase(Locale.ROOT).endsWith(".jar"))
                    .filter(Files::isRegularFile)
                    .sorted()
                    .toList();
        }
    }

    private static String mark(Path place) throws IOException {
        List<String> marks = new ArrayList<>();
        if (InstalledJar.isList(place)) {
            for (InstalledJar jar : InstalledJar.readList(place)) {
                // A jar that has been fetched again gives a failed plugin another attempt.
                marks.add(Files.exists(jar.file()) ? mark(jar.file()) : "");
            }
        }
        try (Stream<Path> files = Files.walk(place, FileVisitOption.FOLLOW_LINKS)) {
            for (Path file : files.sorted().toList()) {
                if (Files.isRegularFile(file)) {
                    marks.add(
                            file + " " + Files.size(file) + " " + Files.getLastModifiedTime(file));
                }
            }
        }
        return String.join("\n", marks);
    }

    private static void delete(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path path : all.sorted((a, b) -> b.compareTo(a)).toList()) {
                Files.delete(path);
            }
        }
    }

    /** Retires all plugins and deletes the copies of their jars. */
    @Override
    public synchronized void close() throws IOException {
        places.values().forEach(PluginFolders::retire);
        places.clear();
        delete(unpacked);
    }
}
