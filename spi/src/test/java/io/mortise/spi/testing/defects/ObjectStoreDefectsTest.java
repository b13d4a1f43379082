// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing.defects;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.testing.MemoryObjectStore;
import io.mortise.spi.testing.tck.ObjectStoreTck;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** The kit for object stores fails on broken ones. */
@SuppressWarnings("JUnitMethodInvoked") // The kit's tests are the subject.
@Tag("no-rerun")
class ObjectStoreDefectsTest {
    private static ObjectStoreTck kit(ObjectStore store) {
        return new ObjectStoreTck() {
            @Override
            protected ObjectStore open() {
                return store;
            }

            @Override
            protected ObjectStore openUnavailable() {
                return store;
            }
        };
    }

    @Test
    void noticesAListingThatEndsAfterOnePage() throws Exception {
        var broken =
                new MemoryObjectStore() {
                    @Override
                    public void list(String prefix, ObjectStore.KeyVisitor visitor)
                            throws IOException {
                        for (String key : objects().keySet().stream().limit(1_000).toList()) {
                            visitor.visit(key);
                        }
                    }
                };
        kit(new MemoryObjectStore()).listsMoreThanAPageWhileTheVisitorDeletes();
        assertThatThrownBy(kit(broken)::listsMoreThanAPageWhileTheVisitorDeletes)
                .isInstanceOf(AssertionError.class);
    }

    @Test
    void noticesAPutThatIgnoresTheBuffersRange() throws Exception {
        var broken =
                new MemoryObjectStore() {
                    @Override
                    public void put(String key, ByteBuffer content) throws IOException {
                        super.put(key, content.duplicate().clear());
                    }
                };
        kit(new MemoryObjectStore()).anotherClientReadsRangesOfWhatWasPut();
        assertThatThrownBy(kit(broken)::anotherClientReadsRangesOfWhatWasPut)
                .isInstanceOf(AssertionError.class);
    }

    @Test
    void noticesADeletionByPrefix() throws Exception {
        var broken =
                new MemoryObjectStore() {
                    @Override
                    public void delete(List<String> keys) {
                        objects().keySet().removeIf(it -> keys.stream().anyMatch(it::startsWith));
                    }
                };
        kit(new MemoryObjectStore()).listsAFolderAtAnyDepthAndDeletesOnlyTheNamedKeys();
        assertThatThrownBy(kit(broken)::listsAFolderAtAnyDepthAndDeletesOnlyTheNamedKeys)
                .isInstanceOf(AssertionError.class);
    }

    @Test
    void noticesAnOutageThatLooksLikeAnEmptyStore() {
        assertThatThrownBy(kit(new MemoryObjectStore())::anUnavailableStoreFailsAndDoesNotLookEmpty)
                .isInstanceOf(AssertionError.class);
    }
}
