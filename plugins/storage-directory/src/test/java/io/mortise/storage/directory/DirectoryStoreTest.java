// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.directory;

import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.testing.tck.ObjectStoreTck;

import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;

class DirectoryStoreTest extends ObjectStoreTck {
    @TempDir private Path root;

    @Override
    protected ObjectStore open() {
        return open(root);
    }

    private static ObjectStore open(Path path) {
        return new DirectoryStoreProvider().open(context(Map.of("path", path.toString())));
    }

    @Override
    protected ObjectStore openUnavailable() {
        return open(root.resolve("not-mounted"));
    }
}
