// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.compatibility;

/** Provides the test's class path without some packages, so that a child loads its own copies. */
final class HidingLoader extends ClassLoader {
    private final String hiddenPrefix;

    HidingLoader(String hiddenPrefix) {
        super(HidingLoader.class.getClassLoader());
        this.hiddenPrefix = hiddenPrefix;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (name.startsWith(hiddenPrefix)) {
            throw new ClassNotFoundException(name);
        }
        return super.loadClass(name, resolve);
    }
}
