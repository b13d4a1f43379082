// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.lake;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TrustedCertificates;

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.S3Exception;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;

/** Creates S3 clients and classifies their failures as retriable or permanent. */
public final class Clients {
    public static final String TIMEOUT = "timeout.ms";
    public static final String MIN_RATE = "upload.min.bytes.per.second";

    /** Allows network buffers to drain on a slow line after the last byte was written. */
    private static final Duration DRAIN_TIME = Duration.ofSeconds(90);

    private static final int MAX_RESPONSE_BYTES = 1 << 20;
    private static final int REQUEST_TIMEOUT = 408;
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;
    private static final int TOO_MANY = 429;
    private static final int SERVER = 500;

    private Clients() {}

    /** Returns the error message for an invalid endpoint, or an empty string if it is valid. */
    public static String fault(String endpoint) {
        if (endpoint.isEmpty()) {
            return "";
        }
        try {
            URI uri = new URI(endpoint);
            boolean http = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
            return http && uri.getHost() != null && uri.getUserInfo() == null
                    ? ""
                    : "must be http://HOST:PORT or https://HOST:PORT";
        } catch (URISyntaxException malformed) {
            return "must be http://HOST:PORT or https://HOST:PORT";
        }
    }

    /** Returns the time limit of a request with a body of the given size. */
    public static Duration uploadTimeout(Settings settings, long bytes) {
        return Duration.ofMillis(
                settings.integer(TIMEOUT) + bytes * 1_000 / settings.integer(MIN_RATE));
    }

    /** Creates a client from the settings alone, without profile files or a metadata service. */
    public static S3Client open(Settings settings) {
        return open(settings, Duration.ofMillis(settings.integer(TIMEOUT)), MAX_RESPONSE_BYTES);
    }

    public static S3Client open(Settings settings, Duration timeout, int maxResponseBytes) {
        var http = UrlConnectionHttpClient.builder().socketTimeout(timeout.plus(DRAIN_TIME));
        if (TrustedCertificates.isSet(settings)) {
            http.tlsTrustManagersProvider(() -> TrustedCertificates.trustManagers(settings));
        }
        String id = settings.text("access.key.id");
        String secret = settings.text("secret.access.key");
        boolean path =
                settings.text("addressing").equals("path")
                        || settings.text("addressing").equals("auto") && settings.has("endpoint");
        S3ClientBuilder builder =
                S3Client.builder()
                        .region(Region.of(settings.text("region")))
                        .credentialsProvider(
                                StaticCredentialsProvider.create(
                                        settings.has("session.token")
                                                ? AwsSessionCredentials.create(
                                                        id, secret, settings.text("session.token"))
                                                : AwsBasicCredentials.create(id, secret)))
                        .forcePathStyle(path)
                        .overrideConfiguration(
                                it ->
                                        it.defaultProfileFile(ProfileFile.aggregator().build())
                                                .apiCallTimeout(timeout))
                        .httpClient(new CheckedAnswers(http.build(), maxResponseBytes));
        if (settings.has("endpoint")) {
            builder.endpointOverride(URI.create(settings.text("endpoint")));
        }
        return builder.build();
    }

    /**
     * Checks that the bucket exists and is accessible.
     *
     * @throws RetriableException if S3 is temporarily unavailable
     * @throws RefusedException if the bucket does not exist or the credentials have no access
     */
    public static void findBucket(S3Client client, String bucket) throws RetriableException {
        try {
            client.headBucket(it -> it.bucket(bucket));
        } catch (SdkException e) {
            throw translated("bucket " + bucket, e);
        }
    }

    /** Returns the exception for a retriable failure, or throws if an operator must intervene. */
    public static RetriableException translated(String what, SdkException failure) {
        if (failure instanceof S3Exception answer) {
            int status = answer.statusCode();
            String text = what + ": " + meaning(status) + " (" + status + ")";
            if (status >= SERVER || status == TOO_MANY || status == CONFLICT || isTimeout(answer)) {
                return new RetriableException(text + " " + answer.getMessage(), answer);
            }
            throw new RefusedException(Reason.INVALID_CONFIG, text + " " + answer.getMessage());
        }
        return new RetriableException(what + ": " + failure.getMessage(), failure);
    }

    /** Amazon answers a stalled upload with status 400 and the code RequestTimeout. */
    private static boolean isTimeout(S3Exception answer) {
        return answer.statusCode() == REQUEST_TIMEOUT
                || (answer.awsErrorDetails() != null
                        && "RequestTimeout".equals(answer.awsErrorDetails().errorCode()));
    }

    /** Limits the size of responses, and reports malformed ones as I/O errors. */
    private record CheckedAnswers(SdkHttpClient plain, int maxBytes) implements SdkHttpClient {
        @Override
        public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
            ExecutableHttpRequest prepared = plain.prepareRequest(request);
            return new ExecutableHttpRequest() {
                @Override
                public HttpExecuteResponse call() throws IOException {
                    try {
                        return bounded(prepared.call());
                    } catch (UncheckedIOException broken) {
                        throw broken.getCause();
                    } catch (IllegalArgumentException noStatus) {
                        throw new IOException("the response is not valid HTTP", noStatus);
                    }
                }

                @Override
                public void abort() {
                    prepared.abort();
                }
            };
        }

        private HttpExecuteResponse bounded(HttpExecuteResponse response) throws IOException {
            if (response.responseBody().isEmpty()) {
                return response;
            }
            try (InputStream body = response.responseBody().get()) {
                byte[] bytes = body.readNBytes(maxBytes);
                if (body.read() >= 0) {
                    throw new IOException("the response exceeds " + maxBytes + " bytes");
                }
                return HttpExecuteResponse.builder()
                        .response(response.httpResponse())
                        .responseBody(AbortableInputStream.create(new ByteArrayInputStream(bytes)))
                        .build();
            }
        }

        @Override
        public void close() {
            plain.close();
        }
    }

    private static String meaning(int status) {
        return switch (status) {
            case FORBIDDEN -> "the key is wrong or lacks permission";
            case NOT_FOUND -> "does not exist";
            default -> "S3 returned an error";
        };
    }
}
