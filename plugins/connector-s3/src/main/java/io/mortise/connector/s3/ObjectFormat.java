// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.s3;

import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.SinkRecord;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/** Encodes records as the content of S3 objects. Not thread-safe. */
interface ObjectFormat {
    /** Returns the extension of object names. */
    String ending();

    String contentType();

    /** Returns the Content-Encoding, or null unless objects are compressed as a whole. */
    @Nullable String contentEncoding();

    Encoder begin() throws IOException;

    /** Encodes one object on the heap. An encoder may be discarded without being finished. */
    interface Encoder {
        /**
         * Adds a record.
         *
         * @return the size of the record in bytes before compression
         * @throws RecordMappingException if the record cannot be encoded; the object is unchanged
         */
        long add(SinkRecord record) throws RecordMappingException, IOException;

        /** Returns the encoded object. Called once. */
        byte[] finish() throws IOException;
    }
}
