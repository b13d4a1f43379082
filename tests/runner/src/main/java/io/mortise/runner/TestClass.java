// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A top-level class in the test sources of a module. */
record TestClass(BuiltModule module, Path source) {
    /** Returns the fully qualified name. */
    String name() {
        String file = module.folder().resolve("src/test/java").relativize(source).toString();
        return file.substring(0, file.length() - ".java".length()).replace('/', '.');
    }

    String simpleName() {
        return name().substring(name().lastIndexOf('.') + 1);
    }

    String packageName() {
        return name().substring(0, name().lastIndexOf('.'));
    }

    String text() {
        try {
            return Files.readString(source);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
