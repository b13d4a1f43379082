// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.PluginSection;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.PluginEntry;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.plugin.PluginConfig;
import io.mortise.spi.plugin.SettingsCheck;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Finds the plugins in the bundle directories by reading their files, without a running broker. */
public final class PresentPlugins {
    private final Map<String, PluginDescriptor> byId = new TreeMap<>();
    private final Set<String> shippedIds;

    /** The shipped bundles that have a {@link SettingsCheck} and no installed version, by id. */
    private final Map<String, Path> checkingJars = new HashMap<>();

    private final List<BundleFile> installedFiles;

    /**
     * Scans the directories.
     *
     * @param shipped the directory of the bundles shipped with the broker, or null
     * @param installed {@code data/plugins}, which need not exist
     */
    public PresentPlugins(@Nullable Path shipped, Path installed) {
        if (shipped != null) {
            for (BundleFile file : addAll(shipped)) {
                BundleContents contents = file.contents();
                if (contents.services().containsKey(SettingsCheck.class.getName())) {
                    checkingJars.put(contents.descriptor().id(), shipped.resolve(file.name()));
                }
            }
        }
        this.shippedIds = Set.copyOf(byId.keySet());
        this.installedFiles = addAll(installed);
        installedFiles.forEach(it -> checkingJars.remove(it.contents().descriptor().id()));
    }

    /** Adds the plugins of a directory, and returns their files. */
    private List<BundleFile> addAll(Path directory) {
        List<BundleFile> added = new ArrayList<>();
        try {
            DiskFileLayer files = DiskFileLayer.existing(directory);
            for (String name : files.list("")) {
                var file = new BundleFile(files, files.root(), name);
                if (name.endsWith(".jar") && add(file)) {
                    added.add(file);
                }
            }
        } catch (IOException absent) {
            // The directory is missing or unreadable, so it provides no plugins.
        }
        return added;
    }

    private boolean add(BundleFile file) {
        try {
            PluginDescriptor descriptor = file.contents().descriptor();
            byId.put(descriptor.id(), descriptor);
            return true;
        } catch (RefusedException noPlugin) {
            return false; // A starting broker logs the invalid file and continues.
        }
    }

    /** Returns a message for each installed plugin whose jar is missing, damaged or replaced. */
    public List<String> missing(MetadataImage image) {
        Set<String> hashes = new HashSet<>();
        for (BundleFile file : installedFiles) {
            try {
                hashes.add(file.hash());
            } catch (IOException unreadable) {
                // Its plugin is reported below.
            }
        }
        return image.plugins().values().stream()
                .filter(it -> it.wanted() != PluginEntry.DesiredState.REMOVED)
                .filter(it -> !it.hash().isEmpty() && !hashes.contains(it.hash()))
                .map(
                        it ->
                                AbsentUnit.of(it, "its jar in data/plugins is missing or modified")
                                        .fault())
                .sorted()
                .toList();
    }

    /** Returns a message for each installed jar that this broker cannot load. */
    public List<String> unloadable(OfferedBundles offered, MetadataImage image) {
        List<String> messages = new ArrayList<>();
        for (BundleFile file : installedFiles) {
            String id = file.contents().descriptor().id();
            try {
                StandaloneBundle.verify(file);
            } catch (RefusedException refused) {
                PluginEntry entry = image.plugins().find(id);
                String effect;
                if (!shippedIds.contains(id) && !offered.ids().contains(id)) {
                    effect = "Its data is kept until you run 'mortise plugin upgrade FILE'";
                } else if (entry != null && entry.pinned()) {
                    effect =
                            "It is pinned, so it fails until you run 'mortise plugin upgrade "
                                    + id
                                    + "'";
                } else {
                    effect =
                            "Unless it is pinned or signed, this broker's own version runs instead";
                }
                messages.add(
                        "data/plugins/%s cannot be loaded: %s. %s"
                                .formatted(file.shortName(), refused.refusal().message(), effect));
            }
        }
        return messages;
    }

    /**
     * Returns false if no plugin can hold the session index in this engine. A third party's plugin
     * names its engine only when it runs, so any of them may.
     */
    public boolean mayHaveIndexEngine(String engine) {
        Predicate<String> provides =
                id ->
                        id.equals("storage-rocksdb")
                                ? engine.equals("rocksdb")
                                : !id.equals("storage-segment") && !id.equals("storage-memory");
        return byId.values().stream()
                .anyMatch(it -> it.kind() == PluginKind.STORAGE && provides.test(it.id()));
    }

    /**
     * Validates the plugin and listener settings of mortise.yaml.
     *
     * @return a message for each setting that has no effect yet
     * @throws RefusedException for the first invalid setting
     */
    public List<String> check(BrokerConfig config) {
        List<String> notes = new ArrayList<>(ConfiguredNames.check(config, byId.values()));
        config.plugins()
                .forEach(
                        (id, section) -> {
                            PluginDescriptor descriptor = byId.get(id);
                            if (descriptor != null) {
                                PluginConfig settings =
                                        PluginSettingsValidator.check(descriptor, section);
                                notes.addAll(runCheck(id, section, settings));
                            }
                        });
        return notes;
    }

    /**
     * Lets a plugin check its settings, in a framework whose files are temporary.
     *
     * @return a message if those cannot be written
     */
    private List<String> runCheck(String id, PluginSection section, PluginConfig settings) {
        Path jar = checkingJars.get(id);
        if (jar == null || section.settings().isEmpty()) {
            return List.of();
        }
        try {
            Path cache = DiskFileLayer.createTemporaryDirectory("mortise-check");
            try (var bundle = StandaloneBundle.open(jar, cache)) {
                ServiceLoader.load(SettingsCheck.class, bundle.loader())
                        .forEach(it -> it.check(settings));
            } finally {
                DiskFileLayer.existing(Objects.requireNonNull(cache.getParent()))
                        .deleteTree(String.valueOf(cache.getFileName()));
            }
        } catch (IllegalArgumentException | RefusedException invalid) {
            String message =
                    invalid instanceof RefusedException refused
                            ? refused.refusal().message()
                            : String.valueOf(invalid.getMessage());
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "%s: plugins.%s: %s"
                            .formatted(section.where(), id, message.replace(id + ": ", "")));
        } catch (IOException e) {
            return List.of(
                    "the settings of %s are checked only for their types: %s"
                            .formatted(id, PlainFailure.text(e)));
        }
        return List.of();
    }
}
