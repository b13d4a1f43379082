// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.s3;

import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TrustedCertificates;
import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.objects.ObjectStoreProvider;
import io.mortise.spi.plugin.PluginConfig;
import io.mortise.spi.plugin.PluginContext;

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

import javax.xml.stream.XMLStreamException;

/**
 * Provides the store {@code s3}. It asks no metadata service unless {@code credentials} is {@code
 * role}.
 */
public final class S3StoreProvider implements ObjectStoreProvider {
    private static final int MAX_CONNECTIONS = 96;
    private static final int MAX_ATTEMPTS = 4;

    @Override
    public String name() {
        return "s3";
    }

    @Override
    public ObjectStore open(PluginContext context) {
        PluginConfig config = context.config();
        String bucket = required(config, "bucket");
        String endpoint = config.optional("endpoint");
        long seconds = config.integer("timeoutSeconds");
        require(seconds >= 1 && seconds <= 600, "timeoutSeconds must be from 1 to 600");
        Duration timeout = Duration.ofSeconds(seconds);
        String checksum = config.text("checksum");
        require(checksum.equals("auto") || checksum.equals("md5"), "checksum must be auto or md5");
        // After an outage, an exhausted retry budget would fail requests at their first error.
        var retries =
                AwsRetryStrategy.standardRetryStrategy().toBuilder()
                        .maxAttempts(MAX_ATTEMPTS)
                        .circuitBreakerEnabled(false)
                        // The SDK reports a response that is cut off as a parse error.
                        .retryOnExceptionOrCauseInstanceOf(XMLStreamException.class)
                        .build();
        S3ClientBuilder builder =
                S3Client.builder()
                        .region(Region.of(config.text("region")))
                        .defaultsMode(DefaultsMode.STANDARD)
                        .credentialsProvider(credentials(config))
                        .forcePathStyle(usesPathStyle(config))
                        // Several compatible servers reject the SDK's newer checksums and its
                        // chunked bodies, so S3Store adds the checksum of an upload.
                        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                        .addPlugin(LegacyMd5Plugin.create())
                        .putAuthScheme(new UnsignedBodyScheme())
                        .serviceConfiguration(it -> it.chunkedEncodingEnabled(false))
                        .overrideConfiguration(
                                it ->
                                        it.defaultProfileFile(ProfileFile.aggregator().build())
                                                .retryStrategy(retries)
                                                .apiCallTimeout(timeout.multipliedBy(2)))
                        .httpClientBuilder(http(config, timeout));
        if (endpoint != null) {
            require(
                    endpoint.matches("https?://[^/@\\s]+(/\\S*)?"),
                    "endpoint must be http://HOST:PORT or https://HOST:PORT");
            builder.endpointOverride(URI.create(endpoint));
        }
        String prefix =
                Objects.requireNonNullElse(config.optional("prefix"), "").replaceAll("^/+|/+$", "");
        return new S3Store(
                builder.build(),
                bucket,
                prefix.isEmpty() ? "" : prefix + "/",
                // Messages omit the path, which may be a secret.
                endpoint == null
                        ? "Amazon S3 in " + config.text("region")
                        : endpoint.replaceFirst("(://[^/?#]*).*", "$1"),
                timeout.multipliedBy(2),
                new AtomicReference<>(checksum.equals("md5") ? UploadChecksum.MD5 : null));
    }

    private static Apache5HttpClient.Builder http(PluginConfig config, Duration timeout) {
        var http =
                Apache5HttpClient.builder()
                        .maxConnections(MAX_CONNECTIONS)
                        .socketTimeout(timeout)
                        .expectContinueEnabled(false)
                        .useIdleConnectionReaper(false);
        if (ProxyConfiguration.builder().build().host()
                == null) { // A proxy needs the SDK's planner.
            http.httpRoutePlanner(new LargeWrites());
        }
        String pem = config.optional("caCertificate");
        if (pem != null) {
            require(
                    pem.contains("-----BEGIN CERTIFICATE-----"),
                    "caCertificate must be the PEM text, not the name of a file");
            require(
                    !String.valueOf(config.optional("endpoint")).startsWith("http:"),
                    "caCertificate needs an endpoint with https");
            var trusted =
                    TrustedCertificates.trustManagers(
                            new Settings(Map.of(TrustedCertificates.SETTING.name(), pem)));
            http.tlsTrustManagersProvider(() -> trusted);
        }
        return http;
    }

    private static boolean usesPathStyle(PluginConfig config) {
        return switch (config.text("addressing")) {
            case "auto" -> config.optional("endpoint") != null;
            case "path" -> true;
            case "virtual" -> false;
            default ->
                    throw new IllegalArgumentException("addressing must be auto, path or virtual");
        };
    }

    /** The providers of a role renew its credentials before they expire. */
    private static AwsCredentialsProvider credentials(PluginConfig config) {
        if (config.text("credentials").equals("keys")) {
            return StaticCredentialsProvider.create(
                    AwsBasicCredentials.create(
                            required(config, "accessKeyId"), required(config, "secretAccessKey")));
        }
        require(config.text("credentials").equals("role"), "credentials must be keys or role");
        require(
                config.optional("accessKeyId") == null
                        && config.optional("secretAccessKey") == null,
                "remove accessKeyId and secretAccessKey, because credentials is role");
        return AwsCredentialsProviderChain.of(
                WebIdentityTokenFileCredentialsProvider.create(),
                ContainerCredentialsProvider.builder().build(),
                InstanceProfileCredentialsProvider.create());
    }

    private static String required(PluginConfig config, String key) {
        String value = Objects.requireNonNullElse(config.optional(key), "");
        require(!value.isBlank(), key + " is missing");
        return value;
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
