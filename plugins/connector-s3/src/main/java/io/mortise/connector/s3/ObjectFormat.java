// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.s3;

import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.SinkRecord;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/** How records become the bytes of objects. One thread. */
interface ObjectFormat {
    /** What names of objects end with. */
    String ending();

    String contentType();

    /** Null unless objects are compressed as a whole. */
    @Nullable String contentEncoding();

    Encoder begin() throws IOException;

    /** One object, on the heap; it may be abandoned. */
    interface Encoder {
        /**
         * Adds a record.
         *
         * @return its bytes before compression
         * @throws RecordMappingException nothing of it was added
         */
        long add(SinkRecord record) throws RecordMappingException, IOException;

        /** All bytes; called once. */
        byte[] finish() throws IOException;
    }
}
