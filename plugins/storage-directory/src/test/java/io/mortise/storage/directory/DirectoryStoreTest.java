// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.directory;

import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.objects.ObjectStoreProvider;
import io.mortise.spi.testing.tck.ObjectStoreTck;

import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

class DirectoryStoreTest extends ObjectStoreTck {
    @TempDir private Path root;

    protected ObjectStoreProvider provider() {
        return new DirectoryStoreProvider();
    }

    @Override
    protected ObjectStore open() throws IOException {
        return open(root);
    }

    private ObjectStore open(Path path) throws IOException {
        return provider().open(context(Map.of("path", path.toString())));
    }

    @Override
    protected ObjectStore openUnavailable() throws IOException {
        return open(root.resolve("not-mounted"));
    }
}
