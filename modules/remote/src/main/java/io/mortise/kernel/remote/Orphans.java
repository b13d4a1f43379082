// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.tier.RemoteRoot;
import io.mortise.spi.tiered.RemoteLog;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Arrays;
import java.util.function.Function;
import java.util.stream.LongStream;

/**
 * Recognizes the objects of logs that a set of roots does not need. It keeps eight bytes for each
 * object of the last folder that it was asked about. Not thread-safe; blocks.
 */
final class Orphans {
    private static final Logger LOG = LoggerFactory.getLogger(Orphans.class);

    private final RemoteAccess access;
    private final Function<String, RemoteRoot> roots;
    private String folder = "";

    /**
     * The sorted tokens of the keys that are needed in that folder, or null if they are unknown.
     */
    private long @Nullable [] needed;

    Orphans(RemoteAccess access, MetadataImage image) {
        this(access, folder -> StoreKeys.root(image, folder));
    }

    Orphans(RemoteAccess access, Function<String, RemoteRoot> rootOfFolder) {
        this.access = access;
        this.roots = rootOfFolder;
    }

    /**
     * Returns false also for a foreign key, and for all keys of a partition whose index is
     * unreadable.
     */
    boolean contains(String key) throws IOException {
        if (StoreKeys.epoch(key) == StoreKeys.FOREIGN) {
            return false;
        }
        if (!folder.equals(StoreKeys.folder(key))) {
            folder = StoreKeys.folder(key);
            needed = null;
            RemoteLog log = access.open(folder, roots.apply(folder));
            var tokens = LongStream.builder();
            try {
                log.forEachKey(it -> tokens.add(StoreKeys.token(it)));
                needed = tokens.build().sorted().toArray();
            } catch (StoreUnavailableException e) {
                throw e;
            } catch (IOException e) {
                LOG.warn(
                        "All objects below {} are kept, because {}. See 'mortise remote rebuild'",
                        folder,
                        Tasks.describe(e));
            }
        }
        return needed != null && Arrays.binarySearch(needed, StoreKeys.token(key)) < 0;
    }
}
