// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.iceberg;

import io.mortise.lake.Clients;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.Settings;

import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.iceberg.inmemory.InMemoryInputFile;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.io.PositionOutputStream;

import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Gives Iceberg access to one bucket. Each file is read or written whole, in one request. */
@SuppressWarnings("serial") // Only query engines serialize a FileIO.
final class BucketFiles implements FileIO {
    private final S3Client client;
    private final Settings settings;
    private final String bucket;

    BucketFiles(S3Client client, Settings settings) {
        this.client = client;
        this.settings = settings;
        this.bucket = settings.text("bucket");
    }

    @Override
    public InputFile newInputFile(String location) {
        try {
            return new InMemoryInputFile(
                    location,
                    client.getObjectAsBytes(it -> it.bucket(bucket).key(key(location)))
                            .asByteArrayUnsafe());
        } catch (NoSuchKeyException e) {
            throw new NotFoundException(e, "%s does not exist", location);
        }
    }

    @Override
    public OutputFile newOutputFile(String location) {
        return new Upload(location);
    }

    @Override
    public void deleteFile(String location) {
        client.deleteObject(it -> it.bucket(bucket).key(key(location)));
    }

    @Override
    public Map<String, String> properties() {
        return Map.of();
    }

    private String key(String location) {
        for (String scheme : List.of("s3://", "s3a://")) {
            String prefix = scheme + bucket + "/";
            if (location.startsWith(prefix)) {
                return location.substring(prefix.length());
            }
        }
        throw new RefusedException(
                Reason.INVALID_CONFIG,
                "the table's file " + location + " is not in bucket " + bucket);
    }

    /** A new file, which is uploaded when it is closed. Names are random, so none exists before. */
    private final class Upload extends PositionOutputStream implements OutputFile {
        private final String location;
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private boolean uploaded;

        Upload(String location) {
            this.location = location;
        }

        @Override
        public PositionOutputStream create() {
            return this;
        }

        @Override
        public PositionOutputStream createOrOverwrite() {
            return this;
        }

        @Override
        public String location() {
            return location;
        }

        @Override
        public InputFile toInputFile() {
            return new InMemoryInputFile(location, bytes.toByteArray());
        }

        @Override
        public long getPos() {
            return bytes.size();
        }

        @Override
        public void write(int one) {
            bytes.write(one);
        }

        @Override
        public void write(byte[] from, int offset, int length) {
            bytes.write(from, offset, length);
        }

        @Override
        public void close() {
            if (!uploaded) {
                Duration timeout = Clients.uploadTimeout(settings, bytes.size());
                client.putObject(
                        it ->
                                it.bucket(bucket)
                                        .key(key(location))
                                        .overrideConfiguration(
                                                call -> call.apiCallTimeout(timeout)),
                        RequestBody.fromBytes(bytes.toByteArray()));
                uploaded = true;
            }
        }
    }
}
