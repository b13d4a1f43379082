// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.s3;

import io.mortise.spi.objects.ObjectStore;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Error;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * The objects below a prefix of a bucket.
 *
 * @param folder empty, or ends with {@code /}
 * @param server names the server in messages
 * @param timeout the limit of a request and its retries, without the time for its bytes
 * @param checksum that of uploads, or null until the first one has tested the server
 */
record S3Store(
        S3Client client,
        String bucket,
        String folder,
        String server,
        Duration timeout,
        AtomicReference<@Nullable UploadChecksum> checksum)
        implements ObjectStore {
    private static final Logger LOG = LoggerFactory.getLogger(S3Store.class);
    private static final int MIN_BYTES_PER_SECOND = 32 << 10;
    private static final int RANGE_NOT_SATISFIABLE = 416;
    private static final int MAX_ATTEMPTS = 3;

    /** The statuses with which servers refuse a header that they do not know. */
    private static final Set<Integer> UNSUPPORTED_STATUSES = Set.of(400, 403, 501);

    /** The errors for a body that does not match its checksum. */
    private static final Set<String> MISMATCH_CODES =
            Set.of(
                    "BadDigest",
                    "InvalidDigest",
                    "XAmzContentChecksumMismatch",
                    "XAmzContentSHA256Mismatch");

    private Duration timeoutFor(int bytes) {
        return timeout.plusSeconds(bytes / MIN_BYTES_PER_SECOND);
    }

    @Override
    public void put(String key, ByteBuffer content) throws IOException {
        try {
            UploadChecksum known = checksum.get();
            boolean triesCrc =
                    known == null ? refusesWrongCrc(key, content) : known == UploadChecksum.CRC_32C;
            PutObjectResponse withCrc = triesCrc ? putWithCrc(key, content) : null;
            PutObjectResponse response =
                    withCrc != null ? withCrc : putChecked(key, content, UploadChecksum.MD5);
            // Any web server may answer with 200.
            if (response.eTag() == null) {
                throw new IOException(
                        server + " has not confirmed the object " + key + "; check endpoint");
            }
            checksum.compareAndSet(
                    known, withCrc == null ? UploadChecksum.MD5 : UploadChecksum.CRC_32C);
        } catch (SdkException e) {
            throw failure("write to", e);
        }
    }

    private boolean refusesWrongCrc(String key, ByteBuffer content) {
        try {
            send(key, content, it -> UploadChecksum.addWrongCrc(it, content));
            return false;
        } catch (S3Exception refusal) {
            return isMismatch(refusal);
        }
    }

    /**
     * Returns null if the server does not confirm the CRC-32C, as another one behind the same
     * address may do.
     */
    private @Nullable PutObjectResponse putWithCrc(String key, ByteBuffer content) {
        try {
            PutObjectResponse response = putChecked(key, content, UploadChecksum.CRC_32C);
            return response.checksumCRC32C() == null ? null : response;
        } catch (S3Exception refusal) {
            if (isMismatch(refusal) || !UNSUPPORTED_STATUSES.contains(refusal.statusCode())) {
                throw refusal;
            }
            return null;
        }
    }

    private PutObjectResponse putChecked(String key, ByteBuffer content, UploadChecksum used) {
        for (int attempt = 1; ; attempt++) {
            try {
                return send(key, content, it -> used.addTo(it, content));
            } catch (S3Exception refusal) {
                if (!isMismatch(refusal)) {
                    throw refusal;
                }
                LOG.warn(
                        "The upload of {} to {} has changed on its way; check the network and any"
                                + " proxy",
                        key,
                        server);
                if (attempt == MAX_ATTEMPTS) {
                    throw refusal;
                }
            }
        }
    }

    private PutObjectResponse send(
            String key, ByteBuffer content, Consumer<PutObjectRequest.Builder> headers) {
        int length = content.remaining();
        var body =
                RequestBody.fromContentProvider(
                        () ->
                                new ByteArrayInputStream(
                                        content.array(),
                                        content.arrayOffset() + content.position(),
                                        length),
                        length,
                        "application/octet-stream");
        return client.putObject(
                headers.andThen(
                        it ->
                                it.bucket(bucket)
                                        .key(folder + key)
                                        .overrideConfiguration(
                                                call -> call.apiCallTimeout(timeoutFor(length)))),
                body);
    }

    @Override
    public byte[] read(String key, long position, int maxLength) throws IOException {
        String range = "bytes=" + position + "-" + (position + maxLength - 1);
        try {
            return client.getObject(
                    it ->
                            it.bucket(bucket)
                                    .key(folder + key)
                                    .range(range)
                                    .overrideConfiguration(
                                            call -> call.apiCallTimeout(timeoutFor(maxLength))),
                    (response, body) -> readBody(response, body, position, maxLength));
        } catch (SdkException e) {
            if (code(e).equals("NoSuchKey")) {
                throw new NoSuchFileException(key);
            }
            if (e instanceof S3Exception answer && answer.statusCode() == RANGE_NOT_SATISFIABLE) {
                return new byte[0];
            }
            throw failure("read from", e);
        }
    }

    /**
     * The page of a proxy, or a response that is cut short, must not look like a damaged object.
     */
    private static byte[] readBody(
            GetObjectResponse response, InputStream body, long position, int maxLength)
            throws IOException {
        Long length = response.contentLength();
        boolean isRange =
                String.valueOf(response.contentRange()).startsWith("bytes " + position + "-");
        if (length == null
                || length > maxLength
                || !(isRange || (position == 0 && response.eTag() != null))) {
            throw new IOException("the response is not the requested range");
        }
        byte[] bytes = new byte[length.intValue()];
        try {
            new DataInputStream(body).readFully(bytes);
        } catch (IOException e) {
            throw RetryableException.create("the response is incomplete", e);
        }
        return bytes;
    }

    @Override
    public void list(String prefix, ObjectStore.KeyVisitor visitor) throws IOException {
        try {
            for (var page :
                    client.listObjectsV2Paginator(
                            it -> it.bucket(bucket).prefix(folder + prefix))) {
                if (page.isTruncated() == null
                        || (page.isTruncated() && page.nextContinuationToken() == null)) {
                    throw new IOException(
                            server
                                    + " does not answer with a listing of S3 (ListObjectsV2); check"
                                    + " endpoint");
                }
                for (S3Object object : page.contents()) {
                    if (!object.key()
                            .endsWith("/")) { // Some tools and servers add objects for folders.
                        visitor.visit(object.key().substring(folder.length()));
                    }
                }
            }
        } catch (SdkException e) {
            throw failure("list", e);
        }
    }

    @Override
    public void delete(List<String> keys) throws IOException {
        List<ObjectIdentifier> objects =
                keys.stream()
                        .map(key -> ObjectIdentifier.builder().key(folder + key).build())
                        .toList();
        try {
            // The request succeeds even if single keys fail.
            for (S3Error error : deleteObjects(objects)) {
                if (!"NoSuchKey".equals(error.code())) {
                    throw new IOException(
                            "cannot delete %s from bucket '%s' at %s: %s"
                                    .formatted(error.key(), bucket, server, error.code()));
                }
            }
        } catch (SdkException e) {
            throw failure("delete from", e);
        }
    }

    /** The SDK does not retry this request if its response is cut off. */
    private List<S3Error> deleteObjects(List<ObjectIdentifier> objects) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return client.deleteObjects(
                                it ->
                                        it.bucket(bucket)
                                                .delete(all -> all.objects(objects).quiet(true)))
                        .errors();
            } catch (UncheckedIOException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw e.getCause();
                }
            }
        }
    }

    @Override
    public List<String> warnings() {
        return BucketRules.warnings(client, bucket, folder);
    }

    private static boolean isMismatch(S3Exception refusal) {
        return MISMATCH_CODES.contains(code(refusal));
    }

    private static String code(SdkException failure) {
        return failure instanceof S3Exception answer && answer.awsErrorDetails() != null
                ? Objects.requireNonNullElse(answer.awsErrorDetails().errorCode(), "")
                : "";
    }

    private IOException failure(String action, SdkException cause) {
        String reason =
                switch (code(cause)) {
                    case "NoSuchBucket" -> "the bucket does not exist";
                    case "InvalidAccessKeyId" -> "the access key is unknown; check accessKeyId";
                    case "SignatureDoesNotMatch" ->
                            "the access key is wrong; check secretAccessKey";
                    case "AccessDenied" -> "the access key lacks the permission";
                    case "PermanentRedirect", "AuthorizationHeaderMalformed" ->
                            "the bucket is in another region";
                    case "InvalidObjectState" ->
                            "the object has been archived, and must be restored";
                    default ->
                            cause.getMessage()
                                    + (cause instanceof S3Exception
                                            ? ""
                                            : "; check endpoint and the network");
                };
        return new IOException(
                "cannot %s bucket '%s' at %s: %s".formatted(action, bucket, server, reason), cause);
    }

    @Override
    public void close() {
        client.close();
    }
}
