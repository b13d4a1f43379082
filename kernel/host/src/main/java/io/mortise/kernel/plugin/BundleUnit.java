// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.wiring.BundleWiring;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** A plugin that is loaded from an OSGi bundle. */
final class BundleUnit implements PluginUnit {
    private final OsgiFramework space;
    private final Bundle bundle;
    private final BundleStore.VerifiedBundle judged;
    private final BundleContents contents;
    private final BundleInspection inspection;

    BundleUnit(
            OsgiFramework space,
            Bundle bundle,
            BundleStore.VerifiedBundle judged,
            BundleInspection inspection) {
        this.space = space;
        this.bundle = bundle;
        this.judged = judged;
        this.contents = judged.contents();
        this.inspection = inspection;
    }

    @Override
    public PluginDescriptor descriptor() {
        return contents.descriptor();
    }

    @Override
    public String file() {
        return judged.file().shortName();
    }

    BundleFile jar() {
        return judged.file();
    }

    @Override
    public Origin origin() {
        return judged.origin();
    }

    @Override
    public List<String> faults() {
        return inspection.faults(contents);
    }

    @Override
    public ClassLoader open() {
        String imports = contents.manifest().getValue("Import-Package");
        SharedStatics.prepare(imports == null ? "" : imports);
        try {
            space.start(bundle);
            return bundle.adapt(BundleWiring.class).getClassLoader();
        } catch (BundleException unresolved) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    descriptor().title()
                            + " cannot be resolved: "
                            + unresolved.getMessage()
                            + "; install a build of the plugin made for this broker");
        }
    }

    @Override
    public void preload(BooleanSupplier wanted) {
        ClassLoader loader = open();
        for (String path : ownAndModuleClasses()) {
            if (!wanted.getAsBoolean()) {
                return;
            }
            String name = path.replace('/', '.');
            try {
                // Reflection links a class without initializing it.
                var _ = Class.forName(name, false, loader).getDeclaredConstructors();
            } catch (ClassNotFoundException | LinkageError _) {
                // The class needs an optional library. If the plugin uses it, its start says so.
            }
        }
    }

    /**
     * Returns the sorted names of the classes that an earlier version has outside its libraries,
     * and that this version refers to but lacks. Other unresolved references may be to optional
     * code. Loads no class.
     */
    List<String> classesLostSince(BundleUnit earlier) {
        Set<String> dropped = earlier.ownClassFiles().keySet();
        Map<String, URL> own = ownClassFiles();
        dropped.removeAll(own.keySet());
        if (dropped.isEmpty()) {
            return List.of();
        }
        return own.values().stream()
                .flatMap(file -> referencedClasses(file).stream())
                .distinct()
                .filter(it -> dropped.contains(it) && bundle.getResource(it + ".class") == null)
                .map(it -> it.replace('/', '.'))
                .sorted()
                .toList();
    }

    /**
     * Returns the own classes, and those in nested jars whose packages begin with the same two
     * names. The latter are modules of the plugin rather than libraries.
     */
    private Set<String> ownAndModuleClasses() {
        Set<String> classes = new HashSet<>(ownClassFiles().keySet());
        Set<String> roots =
                classes.stream()
                        .map(it -> it.split("/", 3))
                        .filter(it -> it.length == 3)
                        .map(it -> it[0] + "/" + it[1])
                        .collect(Collectors.toSet());
        BundleWiring wiring = bundle.adapt(BundleWiring.class);
        int options = BundleWiring.LISTRESOURCES_LOCAL | BundleWiring.LISTRESOURCES_RECURSE;
        for (String root : roots) {
            for (String path : wiring.listResources(root, "*.class", options)) {
                classes.add(path.substring(0, path.length() - ".class".length()));
            }
        }
        return classes;
    }

    /** Returns the class files outside the nested jars, by binary name with slashes. */
    private Map<String, URL> ownClassFiles() {
        Map<String, URL> files = new HashMap<>();
        Enumeration<URL> entries = bundle.findEntries("/", "*.class", true);
        while (entries != null && entries.hasMoreElements()) {
            URL entry = entries.nextElement();
            String path = entry.getPath();
            files.put(path.substring(1, path.length() - ".class".length()), entry);
        }
        return files;
    }

    private static List<String> referencedClasses(URL classFile) {
        try (InputStream in = classFile.openStream()) {
            return ClassOutline.references(in.readAllBytes());
        } catch (IOException | IllegalArgumentException _) {
            return List.of(); // If the plugin uses the class, its start says so.
        }
    }

    @Override
    public void close() {
        try {
            bundle.stop(Bundle.STOP_TRANSIENT);
        } catch (BundleException failed) {
            throw new IllegalStateException(
                    "cannot stop the bundle of " + descriptor().title(), failed);
        }
        space.refresh(bundle);
    }

    @Override
    public void uninstall() {
        space.uninstall(bundle);
    }

    @Override
    public boolean unloads() {
        return true;
    }
}
