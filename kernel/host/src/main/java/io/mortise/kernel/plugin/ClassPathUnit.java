// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A plugin on the flat class path, for embedded brokers and tests. It is never unloaded.
 *
 * @param root the code source location of its descriptor and classes
 */
record ClassPathUnit(
        PluginDescriptor descriptor, String root, ClassLoader loader, BundleInspection inspection)
        implements PluginUnit {
    /** Returns a unit for every descriptor that the loader finds. */
    static List<PluginUnit> all(ClassLoader loader, BundleInspection inspection) {
        var units = new ArrayList<PluginUnit>();
        try {
            for (URL url : Collections.list(loader.getResources(PluginDescriptor.PATH))) {
                try (InputStream in = url.openStream()) {
                    String root = root(url.toString());
                    var descriptor = DescriptorParser.parse(root, in.readAllBytes());
                    units.add(new ClassPathUnit(descriptor, root, loader, inspection));
                }
            }
        } catch (IOException unreadable) {
            throw new IllegalStateException("cannot read the class path", unreadable);
        }
        return units;
    }

    /** Returns true if the class comes from the same jar or directory as the descriptor. */
    @Override
    public boolean owns(Class<?> type, ClassLoader opened) {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        return source != null && root.equals(source.getLocation().toString());
    }

    @Override
    public String file() {
        return "class path";
    }

    @Override
    public Origin origin() {
        return Origin.SHIPPED;
    }

    @Override
    public List<String> faults() {
        return inspection.faults(descriptor);
    }

    @Override
    public ClassLoader open() {
        return loader;
    }

    /** Converts {@code jar:file:/x.jar!/META-INF/...} to {@code file:/x.jar}. */
    private static String root(String url) {
        String base = url.substring(0, url.length() - PluginDescriptor.PATH.length());
        return base.startsWith("jar:") && base.endsWith("!/")
                ? base.substring("jar:".length(), base.length() - 2)
                : base;
    }
}
