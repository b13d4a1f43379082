// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli.assembly;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/** The features and plugins of an unpacked distribution or of an assembled broker. */
final class Installation {
    static final String FEATURES = "lib/features.json";

    private static final String DESCRIPTOR = "META-INF/mortise/plugin.json";
    private static final ObjectMapper JSON = new ObjectMapper();

    private record Bundle(Path jar, String kind) {}

    private final Path home;
    private final JsonNode catalog;

    /** The features, and the optional libraries, which are assembled in the same way. */
    private final Map<String, JsonNode> features = new LinkedHashMap<>();

    private final List<Path> kernelJars;
    private final Map<String, Bundle> bundles = new TreeMap<>();

    Installation(Path home) throws IOException, AssemblyException {
        this.home = home;
        if (!Files.exists(home.resolve(FEATURES))) {
            throw new AssemblyException(home + " is no installation: it lacks " + FEATURES);
        }
        this.catalog = JSON.readTree(home.resolve(FEATURES).toFile());
        catalog.path("features").forEachEntry(features::put);
        catalog.path("libraries").forEachEntry(features::put);
        this.kernelJars = jars("lib/kernel");
        for (String folder : List.of("connectors", "plugins")) {
            for (Path jar : jars(folder)) {
                addBundle(jar);
            }
        }
    }

    private List<Path> jars(String folder) throws IOException {
        if (!Files.isDirectory(home.resolve(folder))) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(home.resolve(folder))) {
            return files.filter(it -> it.toString().endsWith(".jar")).sorted().toList();
        }
    }

    private void addBundle(Path jar) throws IOException {
        try (var zip = new ZipFile(jar.toFile())) {
            ZipEntry entry = zip.getEntry(DESCRIPTOR);
            if (entry != null) {
                JsonNode plugin = JSON.readTree(zip.getInputStream(entry));
                bundles.put(
                        plugin.path("id").asText(), new Bundle(jar, plugin.path("kind").asText()));
            }
        } catch (ZipException | JacksonException _) {
            // It is no plugin, and a broker skips it too.
        }
    }

    /**
     * Returns the named parts, those of every broker, and all that they require.
     *
     * @throws AssemblyException if this installation lacks one of them
     */
    SortedSet<String> resolve(Collection<String> names) throws AssemblyException {
        SortedSet<String> parts = new TreeSet<>();
        Deque<String> pending = new ArrayDeque<>(names);
        texts(catalog.path("alwaysAssembled")).forEach(pending::add);
        while (!pending.isEmpty()) {
            String name = pending.remove();
            if (parts.add(name)) {
                requirePresent(name);
                requirements(name).forEach(pending::add);
            }
        }
        return parts;
    }

    private void requirePresent(String name) throws AssemblyException {
        if (!bundles.containsKey(name) && !presentFeatures().contains(name)) {
            throw new AssemblyException(
                    "%s has no plugin or feature '%s'.\nIts features: %s\nIts plugins: %s"
                            .formatted(
                                    home,
                                    name,
                                    presentFeatures().isEmpty()
                                            ? "none"
                                            : String.join(", ", presentFeatures()),
                                    String.join(", ", bundles.keySet())));
        }
    }

    private Stream<String> requirements(String name) {
        Bundle bundle = bundles.get(name);
        Stream<String> features =
                bundle == null
                        ? texts(feature(name).path("requires"))
                        : features()
                                .filter(
                                        it ->
                                                texts(feature(it).path("pluginKinds"))
                                                        .anyMatch(bundle.kind()::equals));
        return Stream.concat(features, texts(catalog.path("assembledWith").path(name)));
    }

    private List<String> presentFeatures() {
        return features()
                .filter(name -> kernelJars.stream().anyMatch(jar -> belongsTo(jar, name)))
                .toList();
    }

    boolean isFeature(String name) {
        return features.containsKey(name);
    }

    /** Returns the jars of {@code lib/kernel}, without those of the features that are no part. */
    List<Path> kernelJars(Set<String> parts) {
        return kernelJars.stream()
                .filter(
                        jar ->
                                features()
                                        .noneMatch(it -> !parts.contains(it) && belongsTo(jar, it)))
                .toList();
    }

    /** Returns the bundles of the parts that are plugins. */
    List<Path> bundles(Set<String> parts) {
        return parts.stream().map(bundles::get).filter(Objects::nonNull).map(Bundle::jar).toList();
    }

    private boolean belongsTo(Path jar, String feature) {
        return texts(feature(feature).path("jars"))
                .anyMatch(jar.getFileName().toString()::startsWith);
    }

    private Stream<String> features() {
        return features.keySet().stream();
    }

    private JsonNode feature(String name) {
        return features.getOrDefault(name, MissingNode.getInstance());
    }

    private static Stream<String> texts(JsonNode array) {
        return array.valueStream().map(JsonNode::asText);
    }
}
