// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import java.util.List;

/** A plugin of a scratch broker, whose classes belong to the unit of the real broker. */
record BorrowedUnit(PluginUnit owner, WarmUpLoader loader) implements PluginUnit {
    @Override
    public PluginDescriptor descriptor() {
        return owner.descriptor();
    }

    @Override
    public String file() {
        return owner.file();
    }

    @Override
    public Origin origin() {
        return owner.origin();
    }

    @Override
    public List<String> faults() {
        return owner.faults();
    }

    @Override
    public ClassLoader open() {
        return loader;
    }

    @Override
    public boolean owns(Class<?> type, ClassLoader opened) {
        return owner.owns(type, loader.getParent());
    }
}
