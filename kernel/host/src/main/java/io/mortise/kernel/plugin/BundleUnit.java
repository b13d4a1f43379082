// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.wiring.BundleWiring;

import java.net.URL;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;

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
        for (URL entry : Collections.list(bundle.findEntries("/", "*.class", true))) {
            if (!wanted.getAsBoolean()) {
                return;
            }
            String path = entry.getPath();
            String name = path.substring(1, path.length() - ".class".length()).replace('/', '.');
            try {
                // Reflection links a class without initializing it.
                var _ = Class.forName(name, false, loader).getDeclaredConstructors();
            } catch (ClassNotFoundException | LinkageError _) {
                // The class needs an optional library. If the plugin uses it, its start says so.
            }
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
